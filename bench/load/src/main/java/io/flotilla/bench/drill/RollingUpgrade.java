package io.flotilla.bench.drill;

import io.flotilla.base.FeatureLevel;
import io.flotilla.bench.drill.history.RecordedLoad;
import java.io.IOException;

/**
 * Upgrades all nodes, takes them all back, upgrades them again, and finishes the upgrade. Shards
 * move in every mix of releases.
 */
public final class RollingUpgrade {
  private static final long REST_MILLIS = 1_500;

  private final DrillContext context;
  private final Installer installer;

  /** The releases of an upgrade. */
  public enum Release {
    OLD,
    NEW
  }

  /** Chooses the release for the next start of a node. */
  public interface Installer {
    void install(int node, Release release);
  }

  RollingUpgrade(DrillContext context, Installer installer) {
    this.context = context;
    this.installer = installer;
  }

  void play() throws IOException {
    int oldLevel = level();
    restartAll(Release.NEW, oldLevel);
    restartAll(Release.OLD, oldLevel);
    restartAll(Release.NEW, oldLevel);
    RecordedLoad.Fault finish = context.fault("end of the upgrade");
    context.until(
        "the feature level is " + FeatureLevel.LATEST,
        () -> {
          context.attempt(context.admin()::finishUpgrade);
          return level() == FeatureLevel.LATEST;
        });
    finish.over();
    ConfigChanges.moveSome(context);
  }

  private void restartAll(Release release, int oldLevel) throws IOException {
    for (int node : context.site().nodes()) {
      restart(node, release);
      if (level() != oldLevel) {
        context.problem("the feature level rose by itself after the restart of node " + node);
      }
    }
  }

  private void restart(int node, Release release) throws IOException {
    RecordedLoad.Fault restart =
        context.fault("%s of node %d", release == Release.NEW ? "upgrade" : "downgrade", node);
    context.servers().stop(node);
    installer.install(node, release);
    context.servers().start(node);
    restart.over();
    context.holdFully(REST_MILLIS);
    ConfigChanges.moveSome(context);
  }

  private int level() {
    return FeatureLevel.of(context.status().getFeatureLevel());
  }
}
