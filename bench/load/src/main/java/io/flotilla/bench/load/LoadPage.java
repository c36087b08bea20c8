package io.flotilla.bench.load;

import io.flotilla.bench.page.Axis;
import io.flotilla.bench.page.Figure;
import io.flotilla.bench.page.Origin;
import io.flotilla.bench.page.Page;
import io.flotilla.bench.page.Page.Tile;
import java.io.IOException;
import java.io.Writer;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** An HTML page of latency over throughput for one workload at several concurrencies. */
public final class LoadPage {
  private static final int HEIGHT = 420;
  private static final int TICKS_MAX = 8;
  private static final double MICROS_A_MILLI = 1e3;

  private LoadPage() {}

  /**
   * Writes the page to {@code sink}, which the caller closes.
   *
   * @param loads the settings, at least one
   * @param reports the result of each load
   */
  public static void write(
      Origin origin, List<LoadConfig> loads, List<LoadReport> reports, Writer sink)
      throws IOException {
    LoadConfig load = loads.get(0);
    String name = "bench " + load.workload().word();
    Page page = new Page(name);
    page.head(name);
    page.reason(origin.line());
    page.reason(conditions(load));
    page.tiles(tiles(reports));
    page.figure(curves(reports));
    page.section("Each load", "latencies of acknowledged operations");
    page.table(
        List.of(
            "outstanding",
            "per second",
            "p50",
            "p99",
            "p99.9",
            "longest",
            "errors",
            "unknown",
            "CPU per operation"),
        reports.stream().map(LoadPage::row).toList());
    page.foot(
        String.format(
            Locale.ROOT, "%.3g s each, after %.3g s", load.seconds(), load.warmupSeconds()),
        origin.command());
    page.write(sink);
  }

  private static String conditions(LoadConfig load) {
    String loop =
        load.rate() == 0
            ? "Closed loop: each answer starts the next operation."
            : String.format(
                Locale.ROOT,
                "Open loop at %,.0f per second; latencies count from the intended start.",
                load.rate());
    return String.format(
        Locale.ROOT,
        "%,d keys of %,d B, values of %,d B. %s",
        load.keys(),
        load.keyBytes(),
        load.valueBytes(),
        loop);
  }

  private static List<Tile> tiles(List<LoadReport> reports) {
    LoadReport busiest =
        reports.stream().max(Comparator.comparingDouble(LoadReport::opsPerSecond)).orElseThrow();
    LoadReport quickest =
        reports.stream().min(Comparator.comparingLong(LoadReport::p50Micros)).orElseThrow();
    String unknown = count(sum(reports, LoadReport::unknown)) + " of unknown outcome";
    return List.of(
        new Tile(
            "operations per second",
            count(Math.round(busiest.opsPerSecond())),
            outstanding(busiest)),
        new Tile("p99 at peak", millis(busiest.p99Micros()), "p50 " + millis(busiest.p50Micros())),
        new Tile("CPU per operation at peak", micros(busiest.cpu().micros()), share(busiest)),
        new Tile("lowest p50", millis(quickest.p50Micros()), outstanding(quickest)),
        new Tile("errors", count(sum(reports, LoadReport::errors)), unknown));
  }

  private static Figure curves(List<LoadReport> reports) {
    double most = reports.stream().mapToDouble(LoadReport::opsPerSecond).max().orElse(0);
    long least = reports.stream().mapToLong(LoadReport::p50Micros).min().orElse(1);
    long longest = reports.stream().mapToLong(LoadReport::p99Micros).max().orElse(1);
    return new Figure(
            "Latency over throughput",
            "ms, logarithmic, over operations per second; the numbers say how many are"
                + " outstanding",
            HEIGHT,
            Axis.over(most, TICKS_MAX),
            Axis.powers(Math.max(1, least) / MICROS_A_MILLI, longest / MICROS_A_MILLI))
        .curve("p50", points(reports, LoadReport::p50Micros))
        .curve("p99", points(reports, LoadReport::p99Micros));
  }

  private static List<Figure.Point> points(
      List<LoadReport> reports, ToLongFunction<LoadReport> latencyMicros) {
    return reports.stream()
        .map(
            each ->
                new Figure.Point(
                    each.opsPerSecond(),
                    latencyMicros.applyAsLong(each) / MICROS_A_MILLI,
                    Integer.toString(each.concurrency())))
        .toList();
  }

  private static List<String> row(LoadReport report) {
    return List.of(
        Integer.toString(report.concurrency()),
        count(Math.round(report.opsPerSecond())),
        millis(report.p50Micros()),
        millis(report.p99Micros()),
        millis(report.p999Micros()),
        millis(report.maxMicros()),
        count(report.errors()),
        count(report.unknown()),
        micros(report.cpu().micros()) + ", " + share(report));
  }

  private static String share(LoadReport report) {
    ProcessorTime cpu = report.cpu();
    return cpu.serverMicros() == 0 ? "client alone" : "client " + micros(cpu.clientMicros());
  }

  private static String outstanding(LoadReport report) {
    return report.concurrency() + " outstanding";
  }

  private static long sum(List<LoadReport> reports, ToLongFunction<LoadReport> value) {
    return reports.stream().mapToLong(value).sum();
  }

  private static String count(long value) {
    return String.format(Locale.ROOT, "%,d", value);
  }

  private static String micros(double value) {
    return String.format(Locale.ROOT, value < 10 ? "%.1f us" : "%,.0f us", value);
  }

  private static String millis(long micros) {
    double value = micros / MICROS_A_MILLI;
    return String.format(Locale.ROOT, value < 10 ? "%.2f ms" : "%,.0f ms", value);
  }
}
