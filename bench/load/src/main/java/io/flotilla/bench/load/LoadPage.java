package io.flotilla.bench.load;

import io.flotilla.bench.page.Axis;
import io.flotilla.bench.page.Figure;
import io.flotilla.bench.page.Origin;
import io.flotilla.bench.page.Page;
import io.flotilla.bench.page.Page.Tile;
import java.io.IOException;
import java.io.Writer;
import java.util.Collections;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ToLongFunction;

/** An HTML page of latency over throughput for one workload at several loads. */
public final class LoadPage {
  private static final int HEIGHT = 420;
  private static final int TICKS_MAX = 8;
  private static final double MICROS_A_MILLI = 1e3;

  private LoadPage() {}

  /** Writes the page to {@code sink}, which the caller closes. */
  public static void write(Origin origin, Findings findings, Writer sink) throws IOException {
    LoadConfig load = findings.trials().get(0).load();
    String name = "bench " + load.workload().word();
    Page page = new Page(name);
    page.head(name);
    page.reason(origin.line());
    page.reason("The client ran on " + Host.machine() + ", in " + Host.jvm() + ".");
    page.reason(conditions(load, findings.search().isPresent()));
    findings.answers().forEach(answer -> page.paragraph(sentence(answer)));
    findings.problem().ifPresent(page::problem);
    findings.warnings().forEach(warning -> page.problem(sentence(warning)));
    page.tiles(tiles(findings));
    page.figure(curves(findings));
    page.section("Each load", "latencies leave out failed operations");
    page.table(
        List.of(
            "in flight",
            "offered",
            "ops/s",
            "p50",
            "p99",
            "p99.9",
            "longest",
            "errors",
            "unknown",
            "CPU per operation"),
        findings.trials().stream().map(LoadPage::row).toList());
    double warmUp = findings.trials().get(0).warmUpSeconds();
    page.foot(
        String.format(Locale.ROOT, "%.3g s each, the first after %.3g s", load.seconds(), warmUp),
        origin.command());
    page.write(sink);
  }

  private static String sentence(String line) {
    return Character.toUpperCase(line.charAt(0)) + line.substring(1) + ".";
  }

  private static String conditions(LoadConfig load, boolean isSearch) {
    String loop =
        load.rate() == 0
            ? "Closed loop: each response starts the next operation."
            : String.format(
                Locale.ROOT,
                "Open loop at %,.0f ops/s; latencies count from the intended start.",
                load.rate());
    return String.format(
        Locale.ROOT,
        "%,d keys of %,d B, values of %,d B. %s",
        load.keys(),
        load.keyBytes(),
        load.valueBytes(),
        isSearch ? "Open loops; latencies count from the intended start." : loop);
  }

  private static List<Tile> tiles(Findings findings) {
    List<LoadReport> reports = findings.reports();
    Optional<LoadReport> found = findings.search().flatMap(RateSearch::best).map(Trial::report);
    LoadReport busiest =
        found.orElse(
            Collections.max(reports, Comparator.comparingDouble(LoadReport::opsPerSecond)));
    LoadReport quickest =
        reports.stream().min(Comparator.comparingLong(LoadReport::p50Micros)).orElseThrow();
    String unknown = count(sum(reports, LoadReport::unknown)) + " of unknown outcome";
    return List.of(
        new Tile(
            "ops/s",
            count(Math.round(busiest.opsPerSecond())),
            found.isPresent() ? "within the p99 limit" : outstanding(busiest)),
        new Tile(
            "p99 at that rate", millis(busiest.p99Micros()), "p50 " + millis(busiest.p50Micros())),
        new Tile("CPU per operation", micros(busiest.cpu().micros()), share(busiest)),
        new Tile("lowest p50", millis(quickest.p50Micros()), outstanding(quickest)),
        new Tile("errors", count(sum(reports, LoadReport::errors)), unknown));
  }

  private static Figure curves(Findings findings) {
    Optional<RateSearch> search = findings.search().filter(each -> !each.trials().isEmpty());
    List<LoadReport> reports =
        search.map(RateSearch::trials).orElse(findings.trials()).stream()
            .map(Trial::report)
            .toList();
    double most = reports.stream().mapToDouble(LoadReport::opsPerSecond).max().orElse(0);
    DoubleSummaryStatistics millis = new DoubleSummaryStatistics();
    for (LoadReport report : reports) {
      millis.accept(Math.max(1, report.p50Micros()) / MICROS_A_MILLI);
      millis.accept(Math.max(1, report.p99Micros()) / MICROS_A_MILLI);
    }
    search.ifPresent(each -> millis.accept(each.limitMillis()));
    boolean hasLabels = search.isEmpty();
    Figure figure =
        new Figure(
            "Latency over throughput",
            "ms (logarithmic) against ops/s"
                + (hasLabels ? "; the labels give the requests in flight" : ""),
            HEIGHT,
            Axis.over(most, TICKS_MAX),
            Axis.powers(millis.getMin(), millis.getMax()));
    search.ifPresent(each -> figure.level(each.limitMillis(), "p99 limit"));
    return figure
        .curve("p50", points(reports, LoadReport::p50Micros, hasLabels))
        .curve("p99", points(reports, LoadReport::p99Micros, hasLabels));
  }

  private static List<Figure.Point> points(
      List<LoadReport> reports, ToLongFunction<LoadReport> latencyMicros, boolean hasLabels) {
    return reports.stream()
        .map(
            each ->
                new Figure.Point(
                    each.opsPerSecond(),
                    latencyMicros.applyAsLong(each) / MICROS_A_MILLI,
                    hasLabels ? Integer.toString(each.concurrency()) : ""))
        .toList();
  }

  private static List<String> row(Trial trial) {
    LoadReport report = trial.report();
    return List.of(
        Integer.toString(report.concurrency()),
        trial.load().rate() == 0 ? "closed" : count(Math.round(trial.load().rate())),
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
    return report.concurrency() + " in flight";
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
