package io.flotilla.shardctrler.placement;

import io.flotilla.base.Meter;
import io.flotilla.shardctrler.planner.ClusterLoad;
import io.flotilla.shardctrler.planner.LoadFacts;
import io.flotilla.v1.CopyProgress;
import java.util.Set;
import java.util.TreeSet;

/** Exports what the latest round of placement has seen. Owned by the loop. */
final class PlacementGauges {
  private final Meter meter;

  /** A series cannot be removed, so that of a forgotten node goes on with 0. */
  private final Set<Integer> nodes = new TreeSet<>();

  PlacementGauges(Meter meter) {
    this.meter = meter;
  }

  void export(ClusterLoad load, CopyProgress progress, int sizeWarnings) {
    nodes.addAll(load.measured().keySet());
    for (int node : nodes) {
      meter.gauge("flotilla_controller_load_ratio", String.valueOf(node), load.shareOf(node));
    }
    meter.gauge("flotilla_controller_copies_left", progress.getCopiesLeft());
    meter.gauge("flotilla_controller_copy_done_bytes", (double) progress.getBytesDone());
    meter.gauge("flotilla_controller_copy_left_bytes", (double) progress.getBytesLeft());
    meter.gauge("flotilla_controller_copy_left_seconds", (double) progress.getSecondsLeft());
    meter.gauge("flotilla_controller_replica_changes", progress.getRunningCount());
    meter.gauge("flotilla_cluster_size_warnings", sizeWarnings);
  }

  /** Sets all to 0, so that the maximum over the nodes is the next leader's value. */
  void clear() {
    export(LoadFacts.Lasting.NONE.load(), CopyProgress.getDefaultInstance(), 0);
  }
}
