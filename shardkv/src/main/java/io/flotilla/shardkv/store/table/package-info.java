/**
 * Immutable sorted table files. Only this package may import MapDB.
 *
 * <pre>
 * TableFile, KeyFilter                    read a table; rule out absent keys
 * ├ TableSearch                           finds one key
 * ├ TableEntry                            its file names, sizes and checksums
 * ├ TableKey, TableRecord, TableChecksum  its format
 * ├ BufferVolume, BytesSerializer         adapters for MapDB
 * └ BadSectors                            tells damage from a transient read error
 * TableWriter                             writes a table
 * └ TableVolume, AppendFile               files while they are written
 * </pre>
 */
package io.flotilla.shardkv.store.table;
