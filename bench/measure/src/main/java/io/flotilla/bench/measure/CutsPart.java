package io.flotilla.bench.measure;

import com.google.common.collect.ImmutableMap;
import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Workload;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** How long cuts pause the writers of a cluster under full load, and how often they succeed. */
final class CutsPart {
  private static final Load TRANSFERS = Load.of(Workload.TRANSFER, 64).over(1_000, 0);
  private static final int CUTS = 100;

  private static final long BETWEEN_MILLIS = 400;

  /** Each turn opens a feed, which begins with a cut. */
  private static final int FEED_TURN_MILLIS = 10_000;

  private static final String PAUSE = "flotilla_cut_pause_seconds_sum";

  private final Lab lab;
  private final Cluster cluster;
  private final FlotillaClient cutter;

  private CutsPart(Lab lab) throws Exception {
    this.lab = lab;
    this.cluster = lab.cluster();
    this.cutter = lab.site().own(FlotillaClient.connect(cluster.config));
  }

  static void measure(Lab lab, Section section) throws Exception {
    CutsPart part = new CutsPart(lab);
    lab.driver.warm(part.cluster.store, List.of(Load.PUT_MANY, TRANSFERS));
    Driver.fill(lab.sized(100), 1, cut -> part.cutter.cut());
    Table table =
        new Table(
            "load",
            "attempts",
            "successes",
            "median pause, ms",
            "p90, ms",
            "p99, ms",
            "calls a second",
            "slowest call, ms");
    part.underLoad(Load.PUT_MANY, table);
    part.underLoad(TRANSFERS, table);
    section.add(table);
    section.add(part.withFeeds());
  }

  /** Compares puts on a cluster that keeps its history on disk with those on the shared one. */
  private Table withFeeds() throws Exception {
    Cluster feeding = new Cluster(lab.site(), "feed", lab.release, false, /* keepsHistory= */ true);
    lab.driver.warm(feeding.store, List.of(Load.PUT_MANY));
    FlotillaClient reader = lab.site().own(FlotillaClient.connect(feeding.config));
    FeedSpec quiet = FeedSpec.prefix(ByteString.copyFromUtf8("quiet/"));
    Turns plain = new Turns();
    Turns onlyCuts = new Turns();
    Turns allChanges = new Turns();
    for (int round = 0; round < lab.rounds; round++) {
      turn(cluster, () -> Thread.sleep(lab.sized(FEED_TURN_MILLIS)), plain);
      turn(feeding, () -> consume(reader, quiet), onlyCuts);
      turn(feeding, () -> consume(reader, FeedSpec.all()), allChanges);
    }
    Table table =
        new Table("the cluster", "puts a second", "share", "server CPU, µs", "client CPU, µs");
    ImmutableMap.of(
            "keeps no history", plain,
            "keeps it, and a feed reads only cuts", onlyCuts,
            "keeps it, and a feed reads all changes", allChanges)
        .forEach(
            (name, turns) ->
                table.row(
                    name,
                    turns.rate(),
                    turns.equals(plain) ? "" : turns.rates().over(plain.rates()),
                    turns.serverMicros(),
                    turns.clientMicros()));
    return table;
  }

  private void turn(Cluster loaded, Driver.Event event, Turns turns) throws Exception {
    turns.reports().addAll(lab.driver.during(event, loaded.store, Load.PUT_MANY).reports());
  }

  private void consume(FlotillaClient reader, FeedSpec spec) throws Exception {
    long end = System.nanoTime() + lab.sized(FEED_TURN_MILLIS) * 1_000_000L;
    try (Feed feed = reader.feed(spec).get()) {
      while (System.nanoTime() - end < 0) {
        feed.next().get(end - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (TimeoutException over) {
      // The turn has ended without another event.
    }
  }

  private void underLoad(Load load, Table table) throws Exception {
    Map<String, Double> before = cluster.metrics("flotilla_cut_");
    List<Double> pauses = new ArrayList<>();
    Map<Integer, Double> paused = new TreeMap<>();
    longestPauseMillis(paused);
    Driver.Event cuts =
        () -> {
          for (int cut = 0; cut < lab.sized(CUTS); cut++) {
            Thread.sleep(BETWEEN_MILLIS);
            cutter.cut().join();
            pauses.add(longestPauseMillis(paused));
          }
        };
    Turns turns = lab.driver.during(cuts, cluster.store, load);
    Map<String, Double> grown = new TreeMap<>(cluster.metrics("flotilla_cut_"));
    grown.replaceAll((series, value) -> value - before.getOrDefault(series, 0.0));
    long attempts = Math.round(sum(grown, "flotilla_cut_attempts_total"));
    table.row(
        load,
        attempts,
        attempts - Math.round(sum(grown, "flotilla_cut_failures_total")),
        Quantiles.percentiles().index(50).compute(pauses),
        Quantiles.percentiles().index(90).compute(pauses),
        Quantiles.percentiles().index(99).compute(pauses),
        turns.rate(),
        turns.longestMillis());
  }

  /** The most that any node has paused since {@code totals} was last brought up to date. */
  private double longestPauseMillis(Map<Integer, Double> totals) throws IOException {
    double longest = 0;
    for (int node : Cluster.NODES) {
      double total = sum(cluster.metrics(node, PAUSE), PAUSE);
      longest = Math.max(longest, total - totals.getOrDefault(node, total));
      totals.put(node, total);
    }
    return 1e3 * longest;
  }

  private static double sum(Map<String, Double> series, String name) {
    return series.entrySet().stream()
        .filter(each -> each.getKey().startsWith(name))
        .mapToDouble(Map.Entry::getValue)
        .sum();
  }
}
