/**
 * Executes client calls on the groups of a data node. The calls come from {@code endpoint}. This
 * package builds on {@code lock}, {@code gate}, {@code replica}, {@code queue}, {@code call} and
 * {@code message}, each of which uses only those after it.
 *
 * <pre>
 * Operations       takes a call through the gates, in their order
 * ├ Reads, Scans   serve gets and pages
 * │ └ ReadPositions  tells a get how far the replica is
 * ├ RangeChecks    tell a transaction whether its ranges have changed
 * │ └ HistoryWalk  looks through the ChangedKeys of one check
 * ├ FollowerReads  serves those that need no leader
 * │ └ IndexWaits   gives up on a replica that is behind or cut off
 * └ Writes         proposes writes, and answers them
 * </pre>
 */
package io.flotilla.shardkv.service;
