package io.flotilla.raft.replica;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Chooses a better leader, if there is one: away from a slow disk, or back to the group's home
 * node. Pure.
 *
 * <p>Nodes may share a disk, and load itself makes a disk slow. So the successor must be clearly
 * faster, and every leader stays for a minimum time.
 */
final class LeaderChoice {
  /** A log that takes longer than this, on average, is slow. */
  static final int SLOW_MILLIS = 250;

  /** The successor's disk must be this many times faster. */
  static final int TIMES_BETTER = 4;

  /** Minimum time as leader before a transfer away from a slow disk. */
  static final long STAY_MILLIS = 10_000;

  /** Minimum time as leader before a transfer to the home node. */
  static final long RETURN_HOME_MILLIS = 30_000;

  private LeaderChoice() {}

  /**
   * A live voter that keeps up with the log.
   *
   * @param delayMillis see {@link WriteDelay}
   */
  record Candidate(int node, int delayMillis) {}

  /**
   * The node that should lead instead; empty to keep the leader.
   *
   * @param ownDelayMillis the leader's write delay
   * @param ledMillis how long it has been the leader
   * @param home the preferred leader's node
   */
  static Optional<Integer> successor(
      int ownDelayMillis, long ledMillis, int home, List<Candidate> candidates) {
    if (ownDelayMillis >= SLOW_MILLIS) {
      return candidates.stream()
          .filter(other -> ledMillis >= STAY_MILLIS)
          .filter(other -> (long) other.delayMillis() * TIMES_BETTER <= ownDelayMillis)
          .min(Comparator.comparingInt(Candidate::delayMillis))
          .map(Candidate::node);
    }
    return candidates.stream()
        .filter(other -> ledMillis >= RETURN_HOME_MILLIS)
        .filter(other -> other.node() == home && other.delayMillis() < SLOW_MILLIS / TIMES_BETTER)
        .findFirst()
        .map(Candidate::node);
  }
}
