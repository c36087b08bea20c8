/**
 * Removes the pages that no head names. DEL, an expiry and a range delete remove only a head.
 *
 * <p>Every data node has a {@code Sweeper}, with or without a Redis port. It makes a {@code
 * ShardSweep} over the local rows of each shard that it leads. What that finds is only a suspicion:
 * {@code DeadPages} removes the pages of an id that has ended, and {@code Notes} the loose ones of
 * an id that lives on, both by transactions that hold the proof. {@code PageWrites} makes their
 * writes.
 */
package io.flotilla.shardkv.redis.sweep;
