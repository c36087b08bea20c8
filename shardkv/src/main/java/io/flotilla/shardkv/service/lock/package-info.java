/**
 * Holds the calls that meet the lock of a transaction. The locks are replicated, but these queues
 * exist only on the leader.
 *
 * <pre>
 * LockQueues              holds writes
 * ├ LockWaiters           the calls that wait in one shard
 * ├ AwaitedKeys, KeyUses  what a call waits for; the keys of calls without a lock yet
 * └ Priorities            keys that are kept for a caller that has lost conflicts
 * RangePriorities         holds the writers of ranges that are kept for a reader
 * LockedReads             holds reads
 * </pre>
 */
package io.flotilla.shardkv.service.lock;
