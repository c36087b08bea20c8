package io.flotilla.bench.measure;

import io.flotilla.bench.load.LoadReport;

/**
 * The figures of a short time of load.
 *
 * @param rate calls a second
 * @param serverMicros the processor time of all servers for one call
 * @param failed calls without a good answer, which only a paced load may have
 * @param weight its length with the work that it left for later, divided by its length without
 */
record Turn(
    double rate,
    double p50Millis,
    double p99Millis,
    double longestMillis,
    double serverMicros,
    long failed,
    double weight) {
  private static final double MICROS_A_MILLI = 1e3;

  static Turn of(LoadReport report) {
    return new Turn(
        report.opsPerSecond(),
        report.p50Micros() / MICROS_A_MILLI,
        report.p99Micros() / MICROS_A_MILLI,
        report.maxMicros() / MICROS_A_MILLI,
        report.cpu().serverMicros(),
        report.failures().count(),
        1);
  }

  /** A turn of a load that does not go through the loop of {@code flotilla bench}. */
  static Turn of(double rate, double p50Millis) {
    return new Turn(rate, p50Millis, Double.NaN, Double.NaN, Double.NaN, 0, 1);
  }

  /** The calls for each second of load, without the time of the work that it left for later. */
  double calls() {
    return rate * weight;
  }

  /** The same calls, if they had needed this multiple of their time and of the servers' work. */
  Turn stretched(double factor) {
    return new Turn(
        rate / factor,
        p50Millis,
        p99Millis,
        longestMillis,
        serverMicros * factor,
        failed,
        weight * factor);
  }
}
