/**
 * The commands on all keys, which are not atomic. {@code Keyspace} serves each by a {@code
 * ShardWalk}. {@code ScanCommand} is SCAN with its {@code Cursors}, and {@code KeyspaceInfo} finds
 * the {@code KeyCounts} for INFO.
 */
package io.flotilla.shardkv.redis.keyspace;
