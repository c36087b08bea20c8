/**
 * Moves leaders to better nodes, without the controller. A new rule belongs in the policy.
 *
 * <pre>
 * LeaderMover          gathers the facts each second, and begins the transfers
 * ├ LeaderPolicy       the order of the voters, and the back-off (pure)
 * └ SlownessDetector   compares disk and link with the peers
 *   └ SlownessVerdict  when a node is slow, and when it is well again (pure)
 * </pre>
 */
package io.flotilla.raft.leadership;
