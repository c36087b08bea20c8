/**
 * Recovers the shards of groups that have lost their majority for good. It runs in the operator's
 * tool, which takes the place of the lost groups as the source of ordinary moves.
 *
 * <ul>
 *   <li>{@code Recovery} is the procedure: check, save, move. {@code RecoveryOrder} is its input.
 *   <li>{@code ReplicaSurvey} asks the nodes for their replicas; {@code RecoveryAssessment} judges
 *       one group.
 *   <li>{@code Preconditions} refuses what would lose data.
 *   <li>{@code ShardSaver} copies the surviving replicas into the {@code SavedShards}.
 *   <li>{@code LossReport} names what may be lost, in a {@code ReportFile}.
 *   <li>{@code Evacuator} has the controller move the shards; a {@code ShardCopy} sends one.
 *   <li>{@code KeptDemotion} demotes the shards that have lost the demotion of their cluster.
 *   <li>{@code RecoveryCalls} asks and waits; {@code StallWatch} ends a wait without progress.
 * </ul>
 */
package io.flotilla.shardkv.recovery;
