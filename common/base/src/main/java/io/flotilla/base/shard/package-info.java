/**
 * How keys map to slots, slots to shards, and shards to groups, and which keys are those of locks
 * and of the pages of collections.
 */
package io.flotilla.base.shard;
