/**
 * The rows of one data group on one node: a log-structured merge tree, with tables in memory over
 * immutable sorted checkpoints.
 *
 * <p>This package holds the contract, the reads, and what else runs on the store's own loop. On the
 * file loop, {@code compaction}, {@code snapshot} and {@code integrity} work on the files of {@code
 * checkpoint}, with the node's {@code resources}. All build on {@code memory} (recent rows) and
 * {@code table} (sorted files), which share {@code walk} (iterators) and {@code row} (value types).
 *
 * <pre>
 * KvStore                             the contract
 * ├ PageQuery, PageRow                the request and the rows of a scan page
 * └ PinnedRows, StoreStats            a checkpoint kept for reading; sizes
 * SortedFileStore                     the durable store
 * ├ OnDiskRows, FileReads             the rows in files; reads on the read loop
 * │ └ PinnedCheckpoint                reads a checkpoint that is kept
 * ├ StoreMaintenance                  orders checkpoints, merges and sweeps
 * │ └ CompactionScheduler             starts them
 * ├ KeyGaps                           runs of removed keys, which walks jump over
 * ├ KeyDirectory                      lists the keys of all shards in one order
 * │ ├ DirectoryBuilder                adds the keys of older rows
 * │ └ DirectoryCheck                  compares it with the rows
 * ├ RangeHeads                        finds the first keys of a range for a rule
 * ├ SampleRun, SamplePlan             read a sample of a range
 * └ PageRun, PageBuilder, OnDiskPage  read one page of a scan
 *   └ PageSource                      the two ways to its rows
 *     ├ ShardSource                   merges a walk of each shard
 *     └ DirectorySource               walks the directory
 *       └ DirectoryScan               fetches the rows of its entries in batches
 * SalvagedCheckpoint                  what can still be read of a damaged checkpoint
 * </pre>
 */
package io.flotilla.shardkv.store;
