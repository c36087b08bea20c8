package io.flotilla.shardkv.expiry;

import io.flotilla.raft.RaftGroup;
import io.flotilla.shardkv.rules.state.TimeBounds;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The wall time of the groups on this node. On the loop. */
public interface GroupTime {
  /** Stands for a clock that could not be read. */
  long UNREAD = Long.MAX_VALUE;

  /** A reading that has failed. */
  static CompletableFuture<Long> unread() {
    return CompletableFuture.completedFuture(UNREAD);
  }

  /**
   * Reads the clock of the group's leader, at a moment after this call. It completes on the loop,
   * with {@link #UNREAD} if the leader does not answer or this node has no zone.
   */
  default CompletableFuture<Long> readLeader(RaftGroup<?> group) {
    return unread();
  }

  /** The time by the clocks of the group's voters. If it is empty, ask again soon. */
  Optional<TimeBounds> now(RaftGroup<?> group);

  /** Whether the bounds of {@code now}, which was just read, are wide because clocks disagree. */
  default boolean isDisputed(RaftGroup<?> group, TimeBounds now) {
    return false;
  }

  /**
   * The group's time will leap if the steps of its clocks last.
   *
   * @param latest what the upper bound would be now if they were believed
   * @param inMillis it does not leap before this time has passed
   */
  record Leap(long latest, long inMillis) {}

  /** The leap that may come, given the clocks behind a time that was just read. */
  default Optional<Leap> leap(RaftGroup<?> group) {
    return Optional.empty();
  }

  /** This node's own clock, for estimates only. */
  long localMillis();

  /** Drops what is known about other clocks. */
  default void forget() {}

  /** The last span in which this node did not run. */
  default Optional<Downtime> lastPause() {
    return Optional.empty();
  }
}
