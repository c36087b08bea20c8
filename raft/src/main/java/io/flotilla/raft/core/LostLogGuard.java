package io.flotilla.raft.core;

import io.flotilla.raft.LogPosition;
import io.flotilla.raft.core.log.RaftLog;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a replica from voting and campaigning while it may lack entries that it has acknowledged,
 * for example after disk damage.
 *
 * <p>A committed entry survives elections because every election quorum includes a voter that has
 * the entry, and that voter rejects candidates without it (5.4.1). A replica that has lost entries
 * may be the only such voter. So it cannot simply restart with what is left, like a follower that
 * lags.
 *
 * <p>For example, leader A commits entry 7 with B, while C is behind. B loses the entry to disk
 * damage, and A crashes. C's log now looks good enough to B. If B voted, C would win and overwrite
 * entry 7. With the guard, the group has no leader until A returns.
 *
 * <p><b>Invariant:</b> the replica votes again only when its disk holds every committed entry that
 * it may have acknowledged. Until then it follows a leader and receives entries as usual. It often
 * cannot know how far its log went, so {@link #isRecovered} also accepts a committed entry of a
 * later term.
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
