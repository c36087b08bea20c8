package io.flotilla.raft.host;

import io.flotilla.base.FeatureLevel;

/**
 * What the controller has told every node: the {@link FeatureLevel} that the cluster uses, and how
 * often the controller was rebuilt. Owned by the loop.
 */
public final class ClusterLevel {
  private int value = FeatureLevel.FLOOR;

  private long controllerRebuilds;

  /** The level that proposals may use: every replica of every group supports it. */
  public int value() {
    return value;
  }

  /** Records a level from the controller. Reports may be reordered; the level never falls. */
  public void learn(int level) {
    value = Math.max(value, level);
  }

  /** A controller that knows of fewer rebuilds was replaced, and its commands are refused. */
  public long controllerRebuilds() {
    return controllerRebuilds;
  }

  /** Learns a number of rebuilds that is on this node's disk. */
  public void learnRebuilds(long rebuilds) {
    controllerRebuilds = Math.max(controllerRebuilds, rebuilds);
  }
}
