/**
 * Moves shards between groups. {@code MoveService} receives commands and pieces. {@code Exporter}
 * sends a shard's rows, as {@code CopyPlan} allows, and tracks each shard in a {@code ShardExport}.
 * {@code PauseClock} measures the freeze.
 */
package io.flotilla.shardkv.move;
