package io.flotilla.raft.core;

import io.flotilla.raft.LogPosition;
import java.util.List;
import java.util.Optional;

/**
 * What a replica may have acknowledged and lost since, as after damage to its disk. Until that is
 * back it has no vote: with it a leader could be elected that lacks a committed entry, because the
 * quorum that committed it may have nobody else in common with the one that votes (5.4.1).
 */
final class LostLogGuard {
  private Optional<LogPosition> lost = Optional.empty();

  /** Whom to ask for the leader: who the members are went with the log. */
  private List<Integer> acquaintances = List.of();

  /** See {@link RaftCore#lost(LogPosition, List)}. */
  void begin(LogPosition upTo, List<Integer> others) {
    lost = Optional.of(upTo);
    acquaintances = List.copyOf(others);
  }

  boolean lasts() {
    return lost.isPresent();
  }

  /** Up to where entries may be missing. */
  Optional<LogPosition> lost() {
    return lost;
  }

  /** Replicas that may know who leads; none if nothing is missing. */
  List<Integer> acquaintances() {
    return lasts() ? acquaintances : List.of();
  }

  /**
   * It is over if {@code log} holds, durably, a committed entry as far as anything acknowledged, or
   * of a leader elected since, without this replica's vote: all committed entries come before.
   */
  void judge(RaftLog log) {
    if (lost.isPresent()) {
      long index = Math.min(log.commitIndex(), log.persisted().index());
      boolean isBack = index >= lost.get().index() || log.termAt(index) > lost.get().term();
      lost = isBack ? Optional.empty() : lost;
    }
  }
}
