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
    Table leader = new Table("event", "lasts, s", "calls", "MB", "CPU, s", "longest task, ms");
    Table others =
        new Table(
            "event", "node's calls", "node's kB", "node's frames", "client's calls", "client's kB");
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
        "In a fleet of {} nodes, each event costs the controller's leader this much in total:",
        nodes);
    section.add(leader);
    section.add("It costs another node and a busy client this much:");
    section.add(others);
    section.add("The whole map has {} kB.", report.mapBytes() / 1e3);
    section.add(
        "Of {} attempts at a cut, {} succeeded. The median pause was {} ms, and the longest {} ms.",
        cuts.attempts(),
        cuts.successes(),
        cuts.medianPauseMillis(),
        cuts.longestPauseMillis());
  }

  private static String nameOf(FleetEvent event) {
    return switch (event) {
      case STEADY -> "Only the clients work.";
      case STATUS -> "An operator asks for the status.";
      case MOVES -> "About 1,000 shards move at once.";
      case RESTARTS -> "Five nodes restart, one a second.";
      case LEADER_RESTART -> "The controller's leader restarts.";
      case FULL_RESTART -> "All nodes are killed and start again.";
      case ZONE -> "One of five zones loses power.";
      case REPAIR -> "The replicas of that zone are rebuilt.";
    };
  }
}
