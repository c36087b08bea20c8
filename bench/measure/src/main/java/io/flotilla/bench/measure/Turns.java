package io.flotilla.bench.measure;

import io.flotilla.bench.load.LoadReport;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The turns of one load on one store. A single figure is their median, unless it is an extreme. */
record Turns(List<LoadReport> reports) {
  private static final double MICROS_A_MILLI = 1e3;

  /** None yet. */
  Turns() {
    this(new ArrayList<>());
  }

  static <T> double median(List<T> items, ToDoubleFunction<T> figure) {
    return Sample.of(items, figure).median();
  }

  Sample rates() {
    return Sample.of(reports, LoadReport::opsPerSecond);
  }

  Sample p50s() {
    return Sample.of(reports, report -> report.p50Micros() / MICROS_A_MILLI);
  }

  Sample p99s() {
    return Sample.of(reports, report -> report.p99Micros() / MICROS_A_MILLI);
  }

  Sample serverCpu() {
    return Sample.of(reports, report -> report.cpu().serverMicros());
  }

  Sample clientCpu() {
    return Sample.of(reports, report -> report.cpu().clientMicros());
  }

  double rate() {
    return rates().median();
  }

  double p50Millis() {
    return p50s().median();
  }

  double p99Millis() {
    return p99s().median();
  }

  double longestMillis() {
    return Sample.of(reports, LoadReport::maxMicros).highest() / MICROS_A_MILLI;
  }

  double serverMicros() {
    return serverCpu().median();
  }

  double clientMicros() {
    return clientCpu().median();
  }

  long failed() {
    return reports.stream().mapToLong(report -> report.failures().count()).sum();
  }
}
