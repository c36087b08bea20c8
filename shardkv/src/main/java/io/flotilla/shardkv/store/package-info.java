/**
 * The rows of one data group on one node: tables in memory over immutable sorted checkpoints.
 *
 * <pre>
 * KvStore                                     the contract
 * ├ Namespace, RowKind, RowKey, Row           a shard's rows, their tables, a key, a row
 * ├ KeyRange                                  a range of keys
 * ├ RowSource, RowCursor, PinnedRows          iterate rows; a checkpoint kept for reading
 * ├ PageQuery, PageRow                        the request and the rows of a scan page
 * └ StoreStats, StoreDamage                   sizes; the exception for damage
 * MemoryStore, MemoryCheckpoints              a store without files, for tests
 * SortedFileStore                             the durable store
 * ├ StoreSeams, StoreSizes                    disk and loops; memory and file sizes
 * ├ RecentRows                                the rows in memory
 * │ ├ Overlay, Slot                           changes since a checkpoint; one key's entry
 * │ ├ RowTable, KeyIndex, RowPages            a hash table over pages of bytes
 * │ └ TableMemory, PagePool                   the node's memory budget; reused pages
 * ├ FiledRows                                 the rows in files
 * │ ├ Checkpoint, PinnedCheckpoint, Layer     immutable layers of sorted tables
 * │ │ ├ TableFile, KeyFilter                  one table; a filter for absent keys
 * │ │ ├ TableKey, TableRecord, TableChecksum  its format
 * │ │ └ BufferVolume, BytesSerializer         adapters for MapDB
 * │ ├ CheckpointWriter, MergeRules            write a checkpoint; when layers merge
 * │ │ ├ LayerWriter, TableWriter              write a layer; write a table
 * │ │ └ TableVolume, AppendFile               files while they are written
 * │ ├ CheckpointDirectory                     the files of one store
 * │ │ ├ Manifest, LayerEntry, TableEntry      list the files of a checkpoint
 * │ │ └ ManifestCodec, HeaderCodec            that list as bytes
 * │ ├ CheckpointSource, CheckpointSink        send and receive a snapshot
 * │ └ Scrubber, BadSectors                    reread files to find damage
 * ├ FileReads                                 reads files on the read loop
 * ├ PageRun, PageCut, FiledPage               read one page of a scan
 * └ LayerWalk, StoredRow                      iterate one layer; a row found there
 *   ├ MergedWalk, HidingWalk                  merge layers; skip overwritten keys
 *   └ NamespacesWalk, WalkCursor              merge shards; skip keys without a row
 * </pre>
 */
package io.flotilla.shardkv.store;
