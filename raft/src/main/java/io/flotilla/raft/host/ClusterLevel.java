package io.flotilla.raft.host;

import io.flotilla.base.FeatureLevel;

/**
 * What the controller has told every node: the {@link FeatureLevel} that the cluster uses, and how
 * often the controller was rebuilt. Owned by the loop.
 */
public final class ClusterLevel {
  private int value = FeatureLevel.FIRST;
  private boolean isKnown;
  private Runnable waiting = () -> {};
  private long controllerRebuilds;

  /** The level that proposals may use: every replica of every group supports it. */
  public int value() {
    return value;
  }

  /** Whether the controller has told a level. Until then, the value is the first one. */
  public boolean isKnown() {
    return isKnown;
  }

  /** Records a level from the controller. Reports may be reordered; the level never falls. */
  public void learn(int level) {
    value = Math.max(value, level);
    isKnown = true;
    Runnable task = waiting;
    waiting = () -> {};
    task.run();
  }

  /** Runs {@code task} as soon as the level is known, unless a later task has replaced it. */
  public void whenKnown(Runnable task) {
    if (isKnown) {
      task.run();
    } else {
      waiting = task;
    }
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
