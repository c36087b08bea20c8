/**
 * Notices a data directory that was replaced by an older copy of itself.
 *
 * <pre>
 * RollbackGuard             stamps frames, checks the echoes of peers, refuses the node
 *   DirectoryHistory        own starts and the peers' stamps; what contradicts them (pure)
 *   LeaderEvidence          what Raft messages prove without stamps (pure)
 *   StartupWait             the peers that a starting node still waits for
 *   DirectoryHistoryWriter  when the history is saved
 *     DirectoryHistoryFile  its format
 * </pre>
 */
package io.flotilla.raft.rollback;
