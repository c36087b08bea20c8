package io.flotilla.bench.fleet;

import io.flotilla.client.map.ShardMaps;
import java.util.List;

/** Plays each {@link FleetEvent} on one fleet, and reports what it costs in total. */
public final class FleetReport {
  private final Fleet fleet;

  /** The unary calls that one process made or answered. */
  public record Traffic(long calls, long bytes) {}

  /**
   * The cost of one event.
   *
   * @param seconds its virtual duration
   * @param leader the controller's leader
   * @param node a node without a controller replica
   * @param nodeFrames the Raft frames that it sent
   * @param client the mean of the busy clients
   */
  public record Cost(
      double seconds,
      long failedPuts,
      Traffic leader,
      double leaderCpuSeconds,
      double longestTaskMillis,
      Traffic node,
      long nodeFrames,
      Traffic client) {}

  /** The attempts at some cuts, and how long they paused the writers of a node. */
  public record Cuts(
      long attempts, long successes, double medianPauseMillis, double longestPauseMillis) {}

  /** Starts the fleet. */
  public FleetReport(int nodes, int shards) {
    fleet = new Fleet(nodes, shards);
  }

  /** Throws an {@link IllegalArgumentException} if no fleet has this many nodes. */
  public static void checkSize(int nodes) {
    if (!Fleet.isValidSize(nodes)) {
      throw new IllegalArgumentException("a fleet has 15 to 1020 nodes, in multiples of 5");
    }
  }

  /** Plays the next event. */
  public Cost play(FleetEvent event) {
    long startNanos = fleet.simulation.now();
    long failures = fleet.failedPuts();
    fleet.accounts.reset();
    event.play(fleet);
    Usage leader = fleet.accounts.of(fleet.leader().name());
    return new Cost(
        (fleet.simulation.now() - startNanos) / 1e9,
        fleet.failedPuts() - failures,
        mean(List.of(fleet.leader().name())),
        leader.cpuNanos / 1e9,
        leader.longestTaskNanos / 1e6,
        mean(List.of(fleet.plainNode().name())),
        fleet.accounts.of(fleet.plainNode().name()).frames,
        mean(fleet.busyClients.stream().map(FleetClient::name).toList()));
  }

  /** Takes {@code count} cuts while every group is written to. */
  public Cuts takeCuts(int count) {
    return new CutTrial(fleet).take(count);
  }

  /** The encoded size of the whole map. */
  public int mapBytes() {
    return ShardMaps.encode(fleet.state().map()).getSerializedSize();
  }

  private Traffic mean(List<String> processes) {
    List<Usage> all = processes.stream().map(fleet.accounts::of).toList();
    return new Traffic(
        Math.round(all.stream().mapToLong(usage -> usage.calls).average().orElseThrow()),
        Math.round(all.stream().mapToLong(usage -> usage.callBytes).average().orElseThrow()));
  }
}
