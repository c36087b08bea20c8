/**
 * What a group knows of a shard apart from its keys. These values are immutable, and only the rules
 * in the parent package replace them.
 *
 * <pre>
 * ShardState, Phase           ownership, counters and the move in progress
 * ├ ShardTime, TimeBounds     the shard's time; the clock readings that advance it
 * └ Eras                      tells the shard's history from another one
 * ShardStatus, Stamp          the state in reports; the id of a move
 * ShardListener               observes changes of the state
 * Reservation, StoredLineage  who may write; the cluster's predecessors and successor
 * </pre>
 */
package io.flotilla.shardkv.rules.state;
