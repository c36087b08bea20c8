package io.flotilla.shardctrler.state;

/**
 * The feature levels from which rules of the controller hold. No cluster runs below the floor, but
 * a stored log may begin there, and each entry must have the effect that it had when it was
 * written.
 */
final class ReplayedLevels {
  /** The levels of the cluster and its nodes in the controller's state. */
  static final int RECORDED_LEVELS = 2;

  /** Automatic placement, and the hosts of nodes. */
  static final int PLACEMENT = 2;

  /** Several nodes in one process. */
  static final int SHARED_PROCESSES = 4;

  /** A record of the names of removed users. */
  static final int REMOVED_USER_NAMES = 5;

  /** Quotas of users. */
  static final int QUOTAS = 6;

  /** Moving data by load. */
  static final int PLACEMENT_STEERING = 7;

  /** Manually placed shards stay put in bulk assignments and after a cancelled move. */
  static final int MANUAL_SHARDS = 7;

  /** Removing surplus replicas, and a controller with more than three. */
  static final int REPLICA_GOALS = 7;

  /** Cancelling the copies of a drain. */
  static final int EXTENDED_DRAINS = 7;

  private ReplayedLevels() {}
}
