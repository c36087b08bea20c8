package io.flotilla.deploy.monitor;

import io.flotilla.base.Meter;
import io.flotilla.deploy.events.Event.Kind;
import io.flotilla.deploy.events.EventLog;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.raft.fitness.Condition;
import io.flotilla.raft.fitness.Signals;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Turns the conditions in a node's own report into events and gauges. Owned by the loop. */
public final class ConditionWatch {
  private final EventLog log;
  private final Meter meter;

  /** The conditions whose beginning was logged, with their latest details. */
  private final Map<Condition, List<?>> logged = new EnumMap<>(Condition.class);

  public ConditionWatch(EventLog log, Meter meter) {
    this.log = log;
    this.meter = meter;
  }

  public void sample(NodeHealth report) {
    for (Condition condition : Condition.values()) {
      Signals signals = condition.signals();
      if (!signals.began().isEmpty()) {
        logChange(condition, signals, report);
      }
      if (!signals.label().isEmpty()) {
        meter.gauge(signals.gauge(), signals.label(), condition.isIn(report) ? 1 : 0);
      } else if (!signals.gauge().isEmpty()) {
        meter.gauge(signals.gauge(), condition.isIn(report) ? 1 : 0);
      }
    }
  }

  private void logChange(Condition condition, Signals signals, NodeHealth report) {
    Kind kind = Kind.valueOf(signals.kind());
    if (condition.isIn(report)) {
      List<?> details = condition.details(report);
      List<?> before = logged.put(condition, details);
      if (before == null || (signals.logsEachCause() && !before.equals(details))) {
        log.warn(kind, "%s", condition.fill(signals.began(), report));
      }
    } else if (logged.remove(condition) != null) {
      log.info(kind, "%s", condition.fill(signals.ended(), report));
    }
  }
}
