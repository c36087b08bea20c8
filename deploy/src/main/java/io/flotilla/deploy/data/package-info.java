/**
 * Commands that read and write keys, and the files they are imported from and exported to.
 *
 * <pre>
 * GetCommand, ScanCommand       read keys
 * PutCommand, AppendCommand     write a key
 * CasCommand, DeleteCommand     compare and set; delete
 * Arguments                     keys and values on the command line
 * TxnCommand                    run a transaction
 * └ TransactionFile             its JSON
 *   └ TransactionItem           a condition, write or key in it
 * TouchCommand, LeaseCommand    change a lifetime; manage leases
 * LifetimeOptions               --ttl and --lease
 * ImportCommand, ImportOptions  import a file
 * ├ RereadableInput             lets a pipe be read twice
 * ├ RecordFormat, RecordReader  the file's format and its reader
 * │ ├ JsonLinesReader           JSON lines
 * │ ├ TsvReader, TsvWarning     tab-separated lines; suspicious ones
 * │ └ ImportRecord, BadRecord   a valid record; an invalid line
 * └ Importer                    puts many records at a time
 * ExportCommand, JsonLine       export all records; one record as JSON
 * </pre>
 */
package io.flotilla.deploy.data;
