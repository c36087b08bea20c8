package io.flotilla.raft.core;

import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.log.RaftLog;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a replica from voting while it may lack entries that it acknowledged, for example after
 * disk damage. It may be the only overlap between a commit quorum and an election quorum, so its
 * vote could elect a leader that lacks a committed entry (5.4.1).
 */
final class LostLogGuard {
  private Optional<LogPosition> lost = Optional.empty();

  /** Peers to ask for a leader; the membership was lost with the log. */
  private List<Integer> knownPeers = List.of();

  /** See {@link RaftCore#lost(LogPosition, List)}. */
  void begin(LogPosition upTo, List<Integer> others) {
    lost = Optional.of(upTo);
    knownPeers = List.copyOf(others);
  }

  boolean isActive() {
    return lost.isPresent();
  }

  /** The position up to which entries may be missing. */
  Optional<LogPosition> lost() {
    return lost;
  }

  /** Replicas that may know the leader; empty if nothing is missing. */
  List<Integer> knownPeers() {
    return isActive() ? knownPeers : List.of();
  }

  /**
   * Whether the guard is active although {@code log} has a durable, committed entry at or after the
   * lost index, or from a leader elected since without this replica's vote. All earlier commits
   * precede such an entry.
   */
  boolean isRecovered(RaftLog log) {
    if (lost.isEmpty()) {
      return false;
    }
    long index = Math.min(log.commitIndex(), log.persisted().index());
    return index >= lost.get().index() || log.termAt(index) > lost.get().term();
  }

  void liftIfRecovered(RaftLog log) {
    if (isRecovered(log)) {
      lost = Optional.empty();
    }
  }
}
