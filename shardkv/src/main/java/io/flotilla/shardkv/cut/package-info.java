/**
 * Takes cuts: the counters that all shards had at one instant. A coordinator looks at every group
 * twice, and accepts the looks if nothing has changed in between. The leaders pause their writers
 * meanwhile, but only so that this is likely. Safety never depends on a pause or a timer.
 *
 * <pre>
 * CutService         binds the calls, and passes a request to the coordinator
 * ├ Coordinator      gathers requests, and decides when to start an attempt
 * │ └ Attempt        sends the four rounds to the nodes
 * │   └ CutFailure   why an attempt has failed
 * └ LeaderRounds     answers the rounds for the groups that this node leads
 *   ├ Participation  pauses these groups for one attempt, until they are ready
 *   ├ CutCooldown    says when the writers have had their time
 *   └ CutPins        keeps their state at the cut, for those who ask
 * DoubleCollect      the pure rules that say whether looks form a cut
 * </pre>
 */
package io.flotilla.shardkv.cut;
