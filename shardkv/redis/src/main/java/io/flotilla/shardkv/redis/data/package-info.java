/**
 * The commands of the Redis port that use keys.
 *
 * <p>A command is a pure function from {@code Rows} to a reply. {@code CommandTable} lists these
 * functions, which are in {@code Strings}, {@code SetCommand}, {@code Counters}, {@code Bits},
 * {@code BitFields}, {@code CommonSubsequence}, {@code Expiries}, {@code Dumps} and {@code Keys}.
 * Those of collections are in the package {@code types}. {@code RowWrites} turns what they leave
 * into writes, and {@code DiskRoom} lets those that only move elements pass a full disk.
 *
 * <p>A {@code ConnectionState} holds a connection's MULTI and {@code WatchedKeys}. Its {@code
 * CommandOrder} is a {@code PipelineOrder}, which keeps all its commands in order, or a {@code
 * PerKeyOrder}. {@code KeyQueues} gathers the commands of one key from all connections. A {@code
 * Commit} reads their rows, runs them to a {@code Draft}, and writes if the rows are unchanged,
 * unless {@code Shortcuts} has a native operation that does the same. Its parts are {@code
 * CommitJobs}, {@code CommitReads}, {@code CommitWrites} and {@code CommitEnd}. {@code
 * ReadValidation} confirms the reads of a pipeline.
 *
 * <p>A command gets an {@code OpenCollection} from its {@code OpenCollections}. {@code PageUse}
 * notes the pages that it lacks, and the commit runs it again when they are among its {@code
 * KnownPages}, which come from the store or the {@code PageCache}. A {@code PagePlan} has the
 * writes for each {@code HeadChange}, and {@code StagedWrites} sends those that exceed a
 * transaction ahead.
 *
 * <p>{@code Contention} knows the keys on which nodes conflict. Their jobs are {@code OutboundJobs}
 * at the connection's node and {@code InboundJobs} at the leader, by way of the package {@code
 * forward}.
 *
 * <p>A {@code Blocking} command is a {@code Waiter}, whose attempts are jobs. Between them it rests
 * in the {@code WaitLines}, which watch its keys.
 *
 * <p>A script is one more such function, {@code Eval}. {@code ScriptRuns} makes its drafts in the
 * {@code ScriptLanes}, and a {@code ScriptAttempt} brings back what else it needs, such as {@code
 * Listings} of keys. Commands with too much work for the loop go the same way.
 *
 * <p>{@code Keyspace} serves the commands without keys, by a {@code ShardWalk}, and {@code
 * KeyspaceInfo} counts the keys for INFO. {@code HeldValues} counts what a command has read and
 * computed against its connection's budget.
 */
package io.flotilla.shardkv.redis.data;
