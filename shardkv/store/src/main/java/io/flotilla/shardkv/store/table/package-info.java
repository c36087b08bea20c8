/**
 * Immutable sorted table files. Only this package may import MapDB.
 *
 * <pre>
 * TableFile                               reads a table
 * ├ TableEntry, FileEntry, FileCheck      its files with sizes and checksums; compares them
 * ├ LargeValue                            reads a value from a values file
 * ├ Records                               the two layouts
 * │ ├ BlockRecords, Block, Compression    compressed blocks, verified when they are read
 * │ ├ BlockEntries                        one block after another, for a merge
 * │ ├ PairRecords                         one pair for each row
 * │ └ IntactRecords                       either, without what cannot be read
 * ├ Lookup                                finds a key, alone or in a batch
 * ├ TableSearch, KeyFilter                find a pair; rule out absent keys
 * ├ BlockRange                            divides a run of blocks by the index
 * ├ TableCache                            bounds the filters on the heap
 * ├ ColdReads                             knows whether lookups wait for the disk
 * ├ TableKey, TableRecord, TableChecksum  its format
 * ├ BufferVolume, BytesSerializer         adapters for MapDB
 * └ MappedFile, BadSectors                turn failed reads into signs of damage
 * DamagedTables                           opens tables as far as they can be read
 * Parity                                  restores damaged pages of a file
 * TableWriter, TableFormat                write a table
 * ├ FilterBuilder                         gathers its keys
 * ├ BlockSink, ValuesSink                 gather its blocks; its large values
 * ├ ValueSerializer                       hands blocks to MapDB
 * └ TableVolume, AppendFile               files while they are written
 * </pre>
 */
package io.flotilla.shardkv.store.table;
