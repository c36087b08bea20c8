/**
 * The rows of one data group on one node: tables in memory over immutable sorted checkpoints.
 *
 * <p>This package holds the contract and the checkpoints. It builds on {@code memory} (recent rows)
 * and {@code table} (sorted files), which share {@code walk} (iterators) and {@code row} (value
 * types).
 *
 * <pre>
 * KvStore                                  the contract
 * ├ PageQuery, PageRow                     the request and the rows of a scan page
 * └ PinnedRows, StoreStats                 a checkpoint kept for reading; sizes
 * SortedFileStore                          the durable store
 * ├ StoreSeams, StoreSizes                 disk and loops; memory and file sizes
 * ├ OnDiskRows, FileReads                   the rows in files; reads on the read loop
 * ├ ReadBacklog                            bounds the rows that were read and not yet taken
 * │ ├ Checkpoint, PinnedCheckpoint, Layer  immutable layers of sorted tables
 * │ ├ Upkeep, Rewrites                     order checkpoints, merges and sweeps; start them
 * │ │ ├ CheckpointWriter, LayerWriter      write a checkpoint; write its layer
 * │ │ ├ Sweeper, TableSweep                take dead entries out of all tables; of one
 * │ │ ├ ValueRules                         which large values are written again
 * │ │ ├ MergeTurns                         shares the file loop among merges
 * │ │ └ MergeRules, MergeSpace             when layers merge; the free space for that
 * │ ├ CheckpointDirectory                  the files of one store
 * │ │ ├ MappedFiles                        deletes files so that their space returns
 * │ │ ├ Leftovers                          the files that no manifest lists, and when they go
 * │ │ ├ ManifestFile                       reads the manifest in force, or a condemned one
 * │ │ ├ Manifest, LayerEntry               list the files of a checkpoint
 * │ │ └ ManifestCodec, HeaderCodec         that list as bytes
 * │ ├ CheckpointSource, CheckpointSink     send and receive a snapshot
 * │ ├ ReceivedFiles, SnapshotOrigin         keep its files for the next one
 * │ ├ Parities                             side files that mend a damaged page
 * │ └ Scrubber                             rereads files to find damage
 * ├ KeyGaps                                runs of removed keys, which walks jump over
 * ├ RangeHeads                             finds the first keys of a range for a rule
 * ├ SampleRun, SamplePlan                  read a sample of a range
 * └ PageRun, PageBuilder, OnDiskPage            read one page of a scan
 * Examination                              what is proved about a file after a failed read
 * CondemnedCheckpoint                      sets a checkpoint aside, and takes it back
 * SalvagedCheckpoint                          what can still be read of it
 * </pre>
 */
package io.flotilla.shardkv.store;
