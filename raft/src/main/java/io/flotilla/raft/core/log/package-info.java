/**
 * One replica's log as the core sees it. Pure, like the core.
 *
 * <pre>
 * CoreStart, HardState   the state found on disk; its term, vote and commit index
 * RaftLog                what is durable, committed and applied
 * ├ LogWindow, KeptTail  entries in memory; those for late followers
 * └ MembershipHistory    the memberships in the log (section 6 of the paper)
 * </pre>
 */
package io.flotilla.raft.core.log;
