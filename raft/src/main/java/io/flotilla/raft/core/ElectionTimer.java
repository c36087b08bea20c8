package io.flotilla.raft.core;

import java.util.random.RandomGenerator;

/**
 * The election timeout (5.2), and the time for which a replica stays loyal to a leader. The timeout
 * is randomized at every reset, so that two replicas do not keep colliding.
 */
final class ElectionTimer {
  private final ReplicaClock clock;
  private final CoreConfig config;
  private final RandomGenerator random;
  private long deadlineNanos;

  /** Time of the last message from a leader of any term; initially the time of the start. */
  private long heardNanos;

  ElectionTimer(ReplicaClock clock, CoreConfig config, RandomGenerator random) {
    this.clock = clock;
    this.config = config;
    this.random = random;
  }

  /** Called on the first tick. */
  void start() {
    // SAFETY restarts-keep-hold: a leader may have been confirmed just before the restart
    heardNanos = clock.nowNanos();
    reset();
  }

  void reset() {
    deadlineNanos = clock.nowNanos() + config.electionMinNanos() + jitter();
  }

  /** Expires at once; a lone voter has no leader to wait for. */
  void expire() {
    deadlineNanos = clock.nowNanos();
  }

  /**
   * Leaves another replica the time to finish its pre-vote. That is far less than a timeout, so a
   * replica that asks again and again but cannot win keeps nobody from campaigning.
   */
  void holdBack() {
    deadlineNanos += Math.max(0, clock.nowNanos() + config.heartbeatNanos() - deadlineNanos);
  }

  boolean isDue() {
    return clock.nowNanos() - deadlineNanos >= 0;
  }

  /** Records a message from a leader. */
  void leaderHeard() {
    heardNanos = clock.nowNanos();
    reset();
  }

  /** Whether a leader's message arrived within the shortest election timeout. */
  boolean hasHeardLeader() {
    return clock.nowNanos() - heardNanos < config.electionMinNanos();
  }

  /**
   * Whether a leader's lease may depend on this replica. If so it votes for no other candidate,
   * even if a higher term or a restart has erased who that leader was.
   */
  boolean bindsVoter() {
    return config.leases() && hasHeardLeader();
  }

  /**
   * The host has received nothing from the leader's node for the shortest election timeout while
   * this replica was quiescent. Only the random part of the timeout remains, plus one heartbeat for
   * the other followers to notice.
   */
  void leaderSilent() {
    heardNanos = clock.nowNanos() - config.electionMinNanos();
    deadlineNanos = clock.nowNanos() + config.heartbeatNanos() + jitter();
  }

  /**
   * The connection to the leader failed. Usually its process has ended, so the timeout is cut
   * short. If the leader is alive, the other followers stay loyal to it. A random delay separates
   * followers that notice at the same time.
   */
  void leaderUnreachable() {
    // SAFETY broken-links-end-no-promise: a leader may count on voters it cannot reach
    if (!config.leases()) {
      heardNanos = clock.nowNanos() - config.electionMinNanos();
      long sooner = clock.nowNanos() + random.nextLong(2 * config.heartbeatNanos());
      deadlineNanos -= Math.max(0, deadlineNanos - sooner);
    }
  }

  private long jitter() {
    return random.nextLong(config.electionMaxNanos() - config.electionMinNanos() + 1);
  }
}
