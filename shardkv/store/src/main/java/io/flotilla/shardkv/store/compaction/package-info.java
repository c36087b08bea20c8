/**
 * Writes rows from memory to files, merges layers, and frees the space of dead entries.
 *
 * <pre>
 * CheckpointWriter, LayerWriter  write a checkpoint or a step of a merge; write its layer
 * Sweeper, TableSweep            take dead entries out of all tables; of one
 * MergeRules                     when layers merge
 * ValueRules                     which large values are written again
 * </pre>
 */
package io.flotilla.shardkv.store.compaction;
