package io.flotilla.bench.drill.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A time in which clients waited for a shard. Pure.
 *
 * <p>A pause begins with a call, and ends with its acknowledgement. If the call fails, the pause
 * goes on until the shard acknowledges another call. Reads and writes count apart, because a shard
 * may serve the one and refuse the other.
 */
public record Pause(int shard, long fromNanos, long toNanos) {
  /**
   * If nobody asks for longer, nothing shows that the shard still pauses, so the pause has ended.
   */
  private static final long UNASKED_NANOS_MAX = 1_000_000_000L;

  /** The longest pause that these calls show. Without calls, it has no length. */
  public static Pause longest(List<OperationTiming> calls) {
    return longest(all(calls).stream());
  }

  static Pause longest(Stream<Pause> pauses) {
    return pauses.max(Comparator.comparingDouble(Pause::millis)).orElse(new Pause(0, 0, 0));
  }

  /** For each call, the pause up to its end. The calls may be in any order. */
  public static List<Pause> all(List<OperationTiming> calls) {
    Map<Integer, Pause> ofReads = new TreeMap<>();
    Map<Integer, Pause> ofWrites = new TreeMap<>();
    List<Pause> pauses = new ArrayList<>();
    for (OperationTiming call :
        calls.stream().sorted(Comparator.comparingLong(OperationTiming::last)).toList()) {
      Map<Integer, Pause> lasting = call.isRead() ? ofReads : ofWrites;
      long from =
          Optional.ofNullable(lasting.remove(call.shard()))
              .filter(before -> call.call() - before.toNanos <= UNASKED_NANOS_MAX)
              .map(before -> Math.min(before.fromNanos, call.call()))
              .orElse(call.call());
      Pause pause = new Pause(call.shard(), from, call.last());
      pauses.add(pause);
      if (!call.isAcknowledged()) {
        lasting.put(call.shard(), pause);
      }
    }
    return pauses;
  }

  /** The part of it between these times. */
  Pause within(long from, long to) {
    return new Pause(shard, Math.max(from, fromNanos), Math.min(to, toNanos));
  }

  public double millis() {
    return (toNanos - fromNanos) / Cost.NANOS_A_MILLI;
  }
}
