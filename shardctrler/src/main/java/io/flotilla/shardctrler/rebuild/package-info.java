/**
 * Rebuilds a controller that has lost its majority for good, from what the other nodes hold.
 *
 * <pre>
 * ControllerRebuild    the steps: survey, fence, survey again, install
 *   NodeSurvey         finds the nodes and collects their reports, through NodeCalls
 *     Inventory        the reports of all nodes
 *       GroupView      one group: its members, and whether it has a majority
 *   RebuildPlan        the new controller's members and state
 *     ShardEvidence    one shard: its owner, epoch and unfinished move
 * SeatReportService    a node's answer about the controller
 * </pre>
 */
package io.flotilla.shardctrler.rebuild;
