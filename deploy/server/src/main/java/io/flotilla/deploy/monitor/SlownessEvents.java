package io.flotilla.deploy.monitor;

import io.flotilla.base.Meter;
import io.flotilla.deploy.events.Event.Kind;
import io.flotilla.deploy.events.EventLog;
import io.flotilla.raft.Slowness;
import io.flotilla.raft.Slowness.Part;
import java.util.Optional;

/** Logs when a node is found slow and when that ends, and exports it. Owned by the loop. */
final class SlownessEvents {
  private final int node;
  private final EventLog log;
  private final Meter meter;
  private Optional<Slowness> last = Optional.empty();

  SlownessEvents(int node, EventLog log, Meter meter) {
    this.node = node;
    this.log = log;
    this.meter = meter;
  }

  void sample(Optional<Slowness> now) {
    if (!now.equals(last)) {
      now.ifPresentOrElse(this::began, () -> ended(last.orElseThrow().part()));
      last = now;
    }
    for (Part part : Part.values()) {
      meter.gauge("flotilla_node_slow", part.name(), isSlow(part) ? 1 : 0);
    }
  }

  boolean isSlow(Part part) {
    return last.filter(found -> found.part() == part).isPresent();
  }

  private void began(Slowness found) {
    log.warn(
        kindOf(found.part()),
        "%s is slow: %s wait %d ms, and %d ms on its peers",
        found.part().of(node),
        found.part() == Part.DISK ? "log writes" : "round trips",
        found.millis(),
        found.peersMillis());
  }

  private void ended(Part part) {
    log.info(kindOf(part), "%s is no longer slow", part.of(node));
  }

  private static Kind kindOf(Part part) {
    return part == Part.DISK ? Kind.DISK : Kind.LINK;
  }
}
