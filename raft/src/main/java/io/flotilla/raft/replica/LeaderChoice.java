package io.flotilla.raft.replica;

import io.flotilla.raft.Slowness;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the voter that a leader hands its group to. Every transfer that a node begins by itself
 * takes its target from here. Pure.
 */
final class LeaderChoice {
  /** Minimum time as leader before a transfer to the home node. */
  static final long RETURN_HOME_MILLIS = 30_000;

  /** No group returns home to a busy disk, even if all disks are alike. */
  private static final int HOME_DELAY_MILLIS_MAX = WriteDelay.SLOW_MILLIS / 4;

  /** Better leaders come first. */
  private static final Comparator<Candidate> RANK =
      Comparator.comparing(Candidate::isSlow).thenComparingInt(Candidate::zoneRank);

  private LeaderChoice() {}

  /**
   * A live voter that keeps up with the log.
   *
   * @param isSlow whether it has reported a {@link Slowness}
   * @param delayMillis see {@link WriteDelay}
   * @param zoneRank the place of its zone among the leader zones, less that of the present leader's
   */
  record Candidate(int node, boolean isSlow, int delayMillis, int zoneRank) {}

  /** One of the best candidates, for a leader that must go. {@code gid} spreads the groups. */
  static Optional<Integer> best(int gid, List<Candidate> candidates) {
    List<Candidate> best = candidates.stream().filter(one -> isBest(one, candidates)).toList();
    return best.isEmpty()
        ? Optional.empty()
        : Optional.of(best.get(Math.floorMod(gid, best.size())).node());
  }

  /** The successor of a slow leader; empty if all candidates are slow too. */
  static Optional<Integer> healthier(int gid, List<Candidate> candidates) {
    return best(gid, candidates.stream().filter(other -> !other.isSlow()).toList());
  }

  /**
   * The best candidate that is well and in a better zone than the leader. Among equals it is the
   * group's home node, because the group would otherwise move a second time.
   */
  static Optional<Integer> betterPlaced(int gid, int home, List<Candidate> candidates) {
    List<Candidate> better =
        candidates.stream().filter(other -> other.zoneRank() < 0 && !other.isSlow()).toList();
    return better.stream()
        .filter(one -> one.node() == home && isBest(one, better))
        .findFirst()
        .map(Candidate::node)
        .or(() -> best(gid, better));
  }

  private static boolean isBest(Candidate one, List<Candidate> candidates) {
    return candidates.stream().allMatch(other -> RANK.compare(one, other) <= 0);
  }

  /**
   * The group's home node, if the group should return there. Between zones of different rank, only
   * {@link #betterPlaced} decides.
   *
   * @param ledMillis how long the present leader has led
   */
  static Optional<Integer> home(long ledMillis, int home, List<Candidate> candidates) {
    return candidates.stream()
        .filter(other -> ledMillis >= RETURN_HOME_MILLIS && other.node() == home)
        .filter(other -> other.zoneRank() == 0)
        .filter(other -> !other.isSlow() && other.delayMillis() < HOME_DELAY_MILLIS_MAX)
        .findFirst()
        .map(Candidate::node);
  }
}
