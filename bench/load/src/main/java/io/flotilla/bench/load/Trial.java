package io.flotilla.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * One measured load, with what is needed to judge its figures. Immutable.
 *
 * @param sliceRates the operations per second in equal parts of the measured time
 */
public record Trial(
    LoadConfig load,
    LoadReport report,
    List<Double> sliceRates,
    ClientUse client,
    WarmUp warmUp,
    Misses misses) {
  /** A stall is long in itself, and beside the usual latency of a slow link or a deep queue. */
  private static final long STALL_MICROS_MIN = 1_000_000;

  private static final int STALL_MEDIANS_MIN = 20;

  double warmUpSeconds() {
    return warmUp.seconds() + load.warmupSeconds();
  }

  List<LoadReport> reportsWithWarmUp() {
    return Stream.concat(warmUp.steps().stream(), Stream.of(report)).toList();
  }

  /** Why the figures may not be those of the cluster. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    misses.problem().ifPresent(warnings::add);
    String name = "with " + load.concurrency() + " in flight, ";
    if (warmUp.end() == WarmUp.End.UNSTEADY) {
      warnings.add(name + "the warm-up ended before the speed was steady");
    }
    if (report.maxMicros() >= Math.max(STALL_MICROS_MIN, STALL_MEDIANS_MIN * report.p50Micros())) {
      warnings.add(
          String.format(
              Locale.ROOT,
              "%soperations stalled for up to %.1f s, as in an outage",
              name,
              report.maxMicros() / 1e6));
    }
    client.warning().ifPresent(warning -> warnings.add(name + warning));
    return warnings;
  }
}
