package io.flotilla.bench.drill.report;

import io.flotilla.bench.drill.history.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * A time in which clients waited for one kind of request on one shard. {@link PauseTracker} has the
 * rule. Pure.
 */
public record Pause(Request.Kind kind, int shard, long fromNanos, long toNanos) {
  static final Pause NONE = new Pause(Request.Kind.GET, 0, 0, 0);

  /** The longest pause that these calls show. Without calls, it has no length. */
  public static Pause longest(List<OperationTiming> calls) {
    return longest(all(calls).stream());
  }

  static Pause longest(Stream<Pause> pauses) {
    return pauses.max(Comparator.comparingDouble(Pause::millis)).orElse(NONE);
  }

  /** For each call, the pause up to its end. The calls may be in any order. */
  public static List<Pause> all(List<OperationTiming> calls) {
    ArrayDeque<OperationTiming> unsent =
        new ArrayDeque<>(
            calls.stream().sorted(Comparator.comparingLong(OperationTiming::call)).toList());
    PauseTracker tracker = new PauseTracker();
    List<Pause> pauses = new ArrayList<>();
    for (OperationTiming call :
        calls.stream().sorted(Comparator.comparingLong(OperationTiming::last)).toList()) {
      while (!unsent.isEmpty() && unsent.element().call() <= call.last()) {
        tracker.begin(unsent.remove());
      }
      pauses.add(tracker.end(call));
    }
    return pauses;
  }

  /** What has waited, such as "puts on shard 3". */
  public String subject() {
    return kind.hasKey() ? kind.plural() + " on shard " + shard : kind.plural();
  }

  /** The same requests, between other times. */
  Pause between(long from, long to) {
    return new Pause(kind, shard, from, to);
  }

  public double millis() {
    return (toNanos - fromNanos) / Cost.NANOS_A_MILLI;
  }
}
