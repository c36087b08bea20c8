package io.flotilla.bench.drill.report;

import io.flotilla.sim.history.OpStatus;
import java.util.Arrays;
import java.util.List;

/**
 * The outcomes and latencies of a set of operations.
 *
 * @param acknowledged successful operations
 * @param errors operations that never took effect
 * @param unknown operations that may have taken effect
 * @param p50Millis median latency of successful operations, from when they were due
 * @param p99Millis their p99 latency
 * @param unavailableMillis the longest that one of them waited after it was sent
 * @param withoutWriteMillis the longest time without any acknowledged write
 */
public record Cost(
    long acknowledged,
    long errors,
    long unknown,
    double p50Millis,
    double p99Millis,
    double unavailableMillis,
    double withoutWriteMillis) {
  static final double NANOS_A_MILLI = 1e6;

  /** The operations that were not acknowledged. */
  public long failed() {
    return errors + unknown;
  }

  static Cost of(List<OperationTiming> operations, long from, long to) {
    long[] latencies = new long[operations.size()];
    long[] writes = new long[operations.size()];
    int acknowledged = 0;
    int written = 0;
    long longestWait = 0;
    long errors = 0;
    long unknown = 0;
    for (OperationTiming each : operations) {
      if (each.isAcknowledged()) {
        long returned = each.returned();
        latencies[acknowledged++] = each.latency();
        longestWait = Math.max(longestWait, returned - each.call());
        if (!each.isRead() && from <= returned && returned < to) {
          writes[written++] = returned;
        }
      } else if (each.status() == OpStatus.FAIL) {
        errors++;
      } else {
        unknown++;
      }
    }
    Arrays.sort(latencies, 0, acknowledged);
    Arrays.sort(writes, 0, written);
    return new Cost(
        acknowledged,
        errors,
        unknown,
        percentile(latencies, acknowledged, 50),
        percentile(latencies, acknowledged, 99),
        longestWait / NANOS_A_MILLI,
        longestGap(writes, written, from, to) / NANOS_A_MILLI);
  }

  private static double percentile(long[] sorted, int count, int percent) {
    if (count == 0) {
      return 0;
    }
    int rank = (int) Math.ceil(count * percent / 100.0);
    return sorted[Math.max(1, rank) - 1] / NANOS_A_MILLI;
  }

  private static long longestGap(long[] sorted, int count, long from, long to) {
    long longest = 0;
    long last = from;
    for (int i = 0; i < count; i++) {
      longest = Math.max(longest, sorted[i] - last);
      last = sorted[i];
    }
    return Math.max(longest, to - last);
  }
}
