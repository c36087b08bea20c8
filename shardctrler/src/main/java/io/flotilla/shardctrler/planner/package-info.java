/**
 * Decides which nodes should hold and lead each group. Pure: facts in, a plan out.
 *
 * <ul>
 *   <li>Input: {@code ClusterFacts}, with {@code NodeFacts} and {@code GroupFacts}.
 *   <li>{@code Planner} applies the rules to a {@code PlannedPlacement} in this order: {@code
 *       ReplicaRepair} with its {@code ReplicaRemoval}, {@code NewGroups}, {@code ReplicaBalance}.
 *       {@code ByteBalance} weighs the replicas. When these are done, {@code ShardBalance} spreads
 *       shards by bytes, and {@code LoadBalance} relieves busy nodes.
 *   <li>Leaders move beside all that: by {@code DrainedLeaders}, {@code LeaderBalance} and {@code
 *       LoadBalance}.
 *   <li>Load: {@code LoadFacts} has the recent {@code ClusterLoad}, and the lasting one of the
 *       {@code LoadHistory}. {@code NodeLoads} predicts what a step does to each node, and {@code
 *       LoadSkew} reports what stays uneven, with the planner's {@code Obstacle}.
 *   <li>Output: a {@code Plan} of {@code PlacementStep}s. {@code Pacing} selects the steps that
 *       start now, {@code WarmUp} spaces those that give a node leaderships, and {@code Warnings}
 *       describes the weaknesses of the present placement. {@code ZonedLeaders} compares it with
 *       the leader zones.
 * </ul>
 */
package io.flotilla.shardctrler.planner;
