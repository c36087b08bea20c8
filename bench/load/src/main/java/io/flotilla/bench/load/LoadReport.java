package io.flotilla.bench.load;

import com.fasterxml.jackson.databind.node.TextNode;
import io.flotilla.base.text.ControlEscapes;
import io.flotilla.bench.page.Origin;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The result of a load. Immutable, any thread.
 *
 * @param workload its name
 * @param concurrency outstanding operations
 * @param seconds the measured time
 * @param ops acknowledged operations
 * @param p50Micros their median latency; in an open loop from the intended start
 * @param errors operations that never took effect
 * @param unknown operations that may have taken effect
 * @param missed operations of an open loop that never started, because all slots were busy
 * @param cpu CPU time per acknowledged operation
 * @param failures errors and unknown outcomes, with those of the warm-up
 */
public record LoadReport(
    String workload,
    int concurrency,
    double seconds,
    long ops,
    long p50Micros,
    long p99Micros,
    long p999Micros,
    long maxMicros,
    long errors,
    long unknown,
    long missed,
    ProcessorTime cpu,
    Failures failures) {
  /**
   * Operations that were not acknowledged. Those of the warm-up count, because one that waits for
   * its deadline can occupy its slot through the whole measurement.
   */
  public record Failures(long count, String firstReason) {
    public static final Failures NONE = new Failures(0, "");

    Failures and(String reason) {
      return new Failures(count + 1, count == 0 ? reason : firstReason);
    }
  }

  private static final String HEAD =
      String.format(
          Locale.ROOT,
          "%-10s %11s %9s %10s %12s %9s %9s %9s %9s %8s %8s %9s%n",
          "workload",
          "concurrency",
          "seconds",
          "ops",
          "ops/s",
          "p50 us",
          "p99 us",
          "p99.9 us",
          "max us",
          "errors",
          "unknown",
          "cpu us/op");

  /** Why these reports are not a valid measurement; empty if no operation failed. */
  public static Optional<String> problem(List<LoadReport> reports) {
    long count = reports.stream().mapToLong(report -> report.failures.count()).sum();
    return reports.stream()
        .map(LoadReport::failures)
        .filter(failures -> failures.count() > 0)
        .findFirst()
        .map(
            first ->
                count + " operations failed, warm-up included; the first: " + first.firstReason());
  }

  /** Acknowledged operations per second. */
  public double opsPerSecond() {
    return ops / seconds;
  }

  /** The report as one line of JSON. */
  public String json() {
    return String.format(
        Locale.ROOT,
        "{\"workload\":\"%s\",\"concurrency\":%d,\"seconds\":%s,\"ops\":%d,\"ops_s\":%.1f,"
            + "\"p50_us\":%d,\"p99_us\":%d,\"p999_us\":%d,\"max_us\":%d,\"errors\":%d,"
            + "\"unknown\":%d,\"client_cpu_us_op\":%.1f%s}",
        workload,
        concurrency,
        shortest(seconds),
        ops,
        opsPerSecond(),
        p50Micros,
        p99Micros,
        p999Micros,
        maxMicros,
        errors,
        unknown,
        cpu.clientMicros(),
        cpu.serverMicros() > 0
            ? String.format(Locale.ROOT, ",\"server_cpu_us_op\":%.1f", cpu.serverMicros())
            : "");
  }

  /** The same with the fields of its origin. */
  public String json(Origin origin) {
    StringBuilder line = new StringBuilder(json());
    origin
        .fields()
        .forEach(
            (name, value) ->
                line.insert(line.length() - 1, ",\"" + name + "\":" + new TextNode(value)));
    return ControlEscapes.of(line.toString());
  }

  /** A text table with a row for each report, ending in a line break. */
  public static String table(List<LoadReport> reports) {
    StringBuilder table = new StringBuilder(HEAD);
    reports.forEach(report -> table.append(report.row()));
    reports.stream().filter(report -> report.missed > 0).forEach(r -> table.append(r.behind()));
    return table.toString();
  }

  private String row() {
    return String.format(
        Locale.ROOT,
        "%-10s %11d %9s %10d %12.1f %9d %9d %9d %9d %8d %8d %9.1f%n",
        workload,
        concurrency,
        shortest(seconds),
        ops,
        opsPerSecond(),
        p50Micros,
        p99Micros,
        p999Micros,
        maxMicros,
        errors,
        unknown,
        cpu.micros());
  }

  private String behind() {
    return String.format(
        Locale.ROOT,
        "the cluster was slower than --rate: %d operations that were due were never begun%n",
        missed);
  }

  private static String shortest(double seconds) {
    return seconds == Math.rint(seconds) ? Long.toString((long) seconds) : Double.toString(seconds);
  }
}
