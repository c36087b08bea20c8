/**
 * Commands that read, write and export keys.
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
 * └ LeaseKeepAlive              keep-alive --every
 * LifetimeOptions               --ttl and --lease
 * ExportCommand, ChangeLine     export all records; a change of a watch or feed as JSON
 * </pre>
 */
package io.flotilla.deploy.data;
