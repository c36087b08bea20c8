/**
 * Removes the pages that no head names. DEL, an expiry and a range delete remove only a head.
 *
 * <p>Every data node has a {@code Sweeper}, with or without a Redis port. It gives each replica a
 * {@code PageReaper}, which hears of the collections that end and reads the keys of their pages.
 * {@code Backlog} bounds the keys that wait for that. A {@code ShardSweep} over each shard finds
 * what no reaper has heard of. Both read a {@code LocalShard}.
 *
 * <p>What they find is only a suspicion: {@code DeadPages} removes the pages of ids that have
 * ended, and {@code OrphanNotes} the loose ones of an id that lives on, both by transactions that
 * check this again. {@code PageWrites} makes their writes.
 */
package io.flotilla.shardkv.redis.sweep;
