/**
 * Commands that read and write keys, and the files they are imported from and exported to.
 *
 * <pre>
 * GetCommand, ScanCommand       read keys
 * PutCommand, AppendCommand     write a key
 * CasCommand, DeleteCommand     compare and set; delete
 * ManyWrites                    put-many and delete-many, with an account of each key
 * RowPrinter                    rows as lines or JSON
 * Arguments                     keys and values on the command line
 * TxnCommand                    run a transaction
 * └ TransactionFile             its JSON
 *   └ TransactionItem           a condition, write or key in it
 * TouchCommand, LeaseCommand    change a lifetime; manage leases
 * └ Renewals                    keep-alive --every
 * LifetimeOptions               --ttl and --lease
 * ImportCommand, ImportOptions  import a file
 * ├ RereadableInput             lets a pipe be read again
 * ├ RecordFormat, RecordReader  the file's format and its reader
 * │ ├ JsonLinesReader           JSON lines
 * │ ├ RowReader, RowWarning     rows of TSV or CSV; suspicious ones
 * │ │ ├ HeaderDetector                notices a header
 * │ │ └ RowLayout               their separator and quoting
 * │ └ ImportRecord              a valid record
 * ├ ExpiredRecords              leaves out what would delete a live key
 * │ └ ReplacedRecords           the earlier lines of such keys
 * ├ LaterDeadlines              the live keys that would outlast their records
 * ├ ForeignExports              recognizes the JSON of Consul and etcd
 * ├ LostWritesInput, LostWritesReplay        a file of lost writes; its replay
 * ├ ImportStep, ImportPreview   what a change would do to its key; --dry-run
 * └ Importer                     puts many records at a time
 * ExportCommand, ChangeLine     export all records; a change of a watch or feed as JSON
 * </pre>
 */
package io.flotilla.deploy.data;
