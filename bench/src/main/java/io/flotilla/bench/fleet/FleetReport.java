package io.flotilla.bench.fleet;

import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.ShardMaps;
import java.util.List;
import java.util.Locale;

/** Prints a table of what each {@link FleetEvent} costs at each size. */
public final class FleetReport {
  private static final String HEADER =
      "| nodes | event | seconds | entries | map versions | failed puts"
          + " | leader: calls/s | kB/s | CPU ms/s | longest task ms"
          + " | node: calls/s | kB/s | frames/s | CPU ms/s"
          + " | busy client: calls/s | B/s | idle client: calls/s | B/s | map kB |";

  /** A thousand whole nodes need more than 9 GiB, mostly for their copies of the map. */
  private static final int WHOLE_NODES_MAX = 300;

  private FleetReport() {}

  /** The arguments are numbers of nodes. */
  public static void main(String[] sizes) {
    for (String size : sizes) {
      if (!size.matches("[0-9]{1,4}") || !Fleet.isValidSize(Integer.parseInt(size))) {
        System.err.println("fleet: a size is a multiple of 5 from 15 to 1020, not '" + size + "'");
        System.exit(2);
      }
    }
    System.out.println(HEADER);
    System.out.println(HEADER.replaceAll("[^|]+", "---"));
    for (String size : sizes) {
      int nodes = Integer.parseInt(size);
      Fleet fleet = new Fleet(nodes, KeySlot.SLOTS, nodes <= WHOLE_NODES_MAX);
      for (FleetEvent event : FleetEvent.values()) {
        System.out.println(measure(fleet, event));
      }
    }
  }

  private static String measure(Fleet fleet, FleetEvent event) {
    long startNanos = fleet.simulation.now();
    long entries = fleet.leader().controllerEntries();
    long version = fleet.state().map().version();
    long failures = fleet.failedPuts();
    fleet.accounts.reset();
    event.play(fleet);
    double seconds = (fleet.simulation.now() - startNanos) / 1e9;
    Usage leader = fleet.accounts.of(fleet.leader().name());
    Usage node = fleet.accounts.of(fleet.plainNode().name());
    return String.format(
        Locale.ROOT,
        "| %s | %s | %.1f | %d | %d | %d | %.0f | %.0f | %.1f | %.0f | %.1f | %.1f | %.0f | %.1f | %s | %s | %d |",
        fleet.nodes.size() + (fleet.isWhole ? "" : " stand-ins"),
        event.name().toLowerCase(Locale.ROOT),
        seconds,
        fleet.leader().controllerEntries() - entries,
        fleet.state().map().version() - version,
        fleet.failedPuts() - failures,
        leader.calls / seconds,
        leader.callBytes / 1e3 / seconds,
        leader.cpuNanos / 1e6 / seconds,
        leader.longestTaskNanos / 1e6,
        node.calls / seconds,
        node.callBytes / 1e3 / seconds,
        node.frames / seconds,
        node.cpuNanos / 1e6 / seconds,
        mean(fleet, fleet.busyClients, seconds),
        mean(fleet, fleet.idleClients, seconds),
        ShardMaps.encode(fleet.state().map()).getSerializedSize() / 1_000);
  }

  private static String mean(Fleet fleet, List<FleetClient> clients, double seconds) {
    List<Usage> all = clients.stream().map(client -> fleet.accounts.of(client.name())).toList();
    return String.format(
        Locale.ROOT,
        "%.2f | %.0f",
        all.stream().mapToLong(usage -> usage.calls).average().orElseThrow() / seconds,
        all.stream().mapToLong(usage -> usage.callBytes).average().orElseThrow() / seconds);
  }
}
