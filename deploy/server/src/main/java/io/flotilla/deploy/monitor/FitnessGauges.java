package io.flotilla.deploy.monitor;

import io.flotilla.base.Meter;
import io.flotilla.internal.v1.FitnessReport;
import io.flotilla.raft.host.RaftHost;

/** Turns the lag of a node's followers, and its own restarts, into gauges. */
final class FitnessGauges {
  private FitnessGauges() {}

  /** A follower that is down has alerts of its own, and would hide the lag of the others. */
  static void export(Meter meter, RaftHost host) {
    FitnessReport report = host.fitness().report();
    long lagMillis =
        report.getLagsList().stream()
            .filter(lag -> !host.linksDown().contains(lag.getNode()))
            .mapToLong(FitnessReport.Lag::getMillis)
            .max()
            .orElse(0);
    meter.gauge("flotilla_raft_follower_lag_seconds", lagMillis / 1e3);
    meter.gauge("flotilla_node_unplanned_restarts", report.getUnplannedRestarts());
  }
}
