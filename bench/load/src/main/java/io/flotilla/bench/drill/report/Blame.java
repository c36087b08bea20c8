package io.flotilla.bench.drill.report;

import io.flotilla.bench.drill.history.StepOutcome;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Finds the step that has caused a pause or a failure: the one in which it began, however many it
 * has outlasted. But the clients do not meet a fault at its very start. Their request may be under
 * way already, or be sent only in the wait that follows. Pure.
 */
final class Blame {
  /** A request that was sent so long before a step can be its first victim. */
  private static final long EARLY_NANOS = 250_000_000;

  /** A few clients may need so long to run into the fault of the step before a wait. */
  private static final long LATE_NANOS = 1_000_000_000;

  private static final Start BEFORE_ALL = new Start(0, Long.MIN_VALUE, true);

  private final TreeMap<Long, Start> starts = new TreeMap<>();

  private record Start(int step, long nanos, boolean isWait) {}

  /**
   * @param calls when each step began, in ascending order
   * @param outcomes by those times
   */
  Blame(List<Long> calls, Map<Long, StepOutcome> outcomes) {
    starts.put(BEFORE_ALL.nanos(), BEFORE_ALL);
    for (int i = 0; i < calls.size(); i++) {
      long call = calls.get(i);
      starts.put(
          call, new Start(i + 1, call, outcomes.getOrDefault(call, StepOutcome.DONE).isWait()));
    }
  }

  /** The number of the step behind a delay between these times; 0 if it came before the first. */
  int stepOf(long fromNanos, long toNanos) {
    Start own = starts.floorEntry(fromNanos).getValue();
    boolean isLate = own.isWait() && own.step() > 0 && fromNanos - own.nanos() <= LATE_NANOS;
    long first = isLate ? starts.lowerKey(own.nanos()) : own.nanos();
    long last = Math.max(fromNanos, Math.min(toNanos - 1, fromNanos + EARLY_NANOS));
    return starts.subMap(first, true, last, true).values().stream()
        .filter(start -> !start.isWait())
        .min(Comparator.comparingLong(start -> Math.abs(start.nanos() - fromNanos)))
        .orElse(own)
        .step();
  }
}
