package io.flotilla.raft;

import java.util.List;

/**
 * An immutable copy of a replica's internal state, for invariant checks, the lab's step tables and
 * the status page.
 *
 * @param replica its number
 * @param status role, term, commit index, applied and last position, membership
 * @param votedFor replica voted for in this term, 0 if none
 * @param persisted last entry known to be durable here
 * @param snapshot last position covered by a durable checkpoint
 * @param windowBase the position right before {@code window}
 * @param window the part of the log in memory, contiguous up to the last entry
 * @param peers each peer's progress; empty unless this replica is the leader
 */
public record GroupProbe(
    int replica,
    GroupStatus status,
    int votedFor,
    LogPosition persisted,
    LogPosition snapshot,
    LogPosition windowBase,
    List<Entry> window,
    List<Peer> peers) {
  public GroupProbe {
    window = List.copyOf(window);
    peers = List.copyOf(peers);
  }

  /**
   * A leader's view of a peer.
   *
   * @param replica the peer's number
   * @param state how it is being sent entries
   * @param match highest index known to be durable there and equal
   * @param next the index the next message starts at
   * @param inflightMessages messages sent and not acknowledged
   * @param inflightBytes entry bytes in them
   */
  public record Peer(
      int replica,
      PeerState state,
      long match,
      long next,
      int inflightMessages,
      long inflightBytes) {}

  /** How a leader replicates to a peer. */
  public enum PeerState {
    /** The match index is unknown: one message at a time. */
    PROBE,
    /** Messages are pipelined. */
    REPLICATE,
    /** Too far behind: a snapshot is on its way. */
    SNAPSHOT
  }
}
