package io.flotilla.bench.measure;

import io.flotilla.base.shard.KeySlot;
import io.flotilla.bench.fleet.FleetEvent;
import io.flotilla.bench.fleet.FleetReport;
import java.io.IOException;

/** What events cost a large cluster, in the simulator. */
final class FleetPart {
  private static final int SMOKE_NODES = 15;
  private static final int CUTS = 10;

  private FleetPart() {}

  static void measure(Testbed testbed, Section section) throws IOException {
    int nodes = testbed.options.isSmoke ? SMOKE_NODES : testbed.options.nodes;
    Table leader = new Table("event", "duration, s", "RPCs", "MB", "CPU, s", "longest task, ms");
    Table others =
        new Table("event", "node RPCs", "node kB", "node Raft frames", "client RPCs", "client kB");
    FleetReport report = new FleetReport(nodes, testbed.options.isSmoke ? 256 : KeySlot.SLOTS);
    FleetReport.Cuts cuts = report.takeCuts(CUTS);
    for (FleetEvent event : FleetEvent.values()) {
      String name = nameOf(event);
      Text.say("%s", name);
      FleetReport.Cost cost = report.play(event);
      if (cost.failedPuts() > 0) {
        throw new IOException(cost.failedPuts() + " puts failed in this event: " + name);
      }
      leader.row(
          name,
          cost.seconds(),
          cost.leader().calls(),
          cost.leader().bytes() / 1e6,
          cost.leaderCpuSeconds(),
          cost.longestTaskMillis());
      others.row(
          name,
          cost.node().calls(),
          cost.node().bytes() / 1e3,
          cost.nodeFrames(),
          cost.client().calls(),
          cost.client().bytes() / 1e3);
    }
    section.add(
        "Total cost of each event for the controller leader, in a cluster of {} nodes:", nodes);
    section.add(leader);
    section.add("Cost of the same events for one other node and for one busy client:");
    section.add(others);
    section.add("The full shard map is {} kB.", report.mapBytes() / 1e3);
    section.add(
        "Of {} attempts to take a consistent cut, {} succeeded. The median write pause was {} ms, and the longest was {} ms.",
        cuts.attempts(),
        cuts.successes(),
        cuts.medianPauseMillis(),
        cuts.longestPauseMillis());
  }

  private static String nameOf(FleetEvent event) {
    return switch (event) {
      case STEADY -> "steady state";
      case STATUS -> "one status request";
      case MOVES -> "about 1,000 shard moves at once";
      case RESTARTS -> "five node restarts, one per second";
      case LEADER_RESTART -> "controller leader restart";
      case FULL_RESTART -> "crash and restart of all nodes";
      case ZONE -> "power loss in one of five zones";
      case REPAIR -> "rebuild of that zone's replicas";
    };
  }
}
