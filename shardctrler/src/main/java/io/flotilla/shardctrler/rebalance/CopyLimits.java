package io.flotilla.shardctrler.rebalance;

/**
 * How the limits on concurrent copies grow with the cluster. With fixed limits, the repair of a
 * zone would take time in proportion to the number of nodes.
 */
public final class CopyLimits {
  private static final int REPLICAS = 4;
  private static final int NODES_PER_STEP = 16;

  /** The controller's leader polls every copy, so their number needs a bound. */
  private static final int FACTOR_MAX = 16;

  private CopyLimits() {}

  /** The most replicas that a cluster of so many nodes copies at a time. */
  public static int replicas(int nodes) {
    return REPLICAS * factor(nodes);
  }

  static int factor(int nodes) {
    return Math.max(1, Math.min(FACTOR_MAX, nodes / NODES_PER_STEP));
  }
}
