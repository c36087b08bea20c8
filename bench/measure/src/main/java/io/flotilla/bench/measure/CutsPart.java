package io.flotilla.bench.measure;

import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;
import io.flotilla.client.feed.Feed;
import io.flotilla.client.feed.FeedEvent;
import io.flotilla.client.feed.FeedSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** How long cuts pause the writers of a cluster under full load, and what a feed costs them. */
final class CutsPart {
  private static final int CUTS = 50;
  private static final long BETWEEN_MILLIS = 200;
  private static final String PAUSE = "flotilla_cut_pause_seconds_sum";

  private final Testbed testbed;
  private final Servers cluster;

  private CutsPart(Testbed testbed) throws Exception {
    this.testbed = testbed;
    this.cluster = testbed.cluster();
  }

  static void measure(Testbed testbed, Section section) throws Exception {
    CutsPart part = new CutsPart(testbed);
    Driver.fill(testbed.sized(100), 1, cut -> part.cluster.client.cut());
    Table table =
        new Table(
            "load",
            "cuts",
            "failed attempts",
            "median pause, ms",
            "longest, ms",
            "slowest call, ms");
    part.underLoad(Load.PUT_MANY, table);
    part.underLoad(TransactionsPart.TRANSFERS, table);
    section.add(table);
    section.add(part.withFeeds());
  }

  /** Compares puts on a cluster that keeps its history on disk with those on the shared one. */
  private Table withFeeds() throws Exception {
    Servers feeding = testbed.cluster(Setup.HISTORY);
    Driver driver = testbed.driver;
    List<Turns> all =
        driver.compare(
            List.of(
                driver.side(cluster.store(), Load.PUT_MANY),
                driver.side(feeding.store(), Load.PUT_MANY),
                new Side("a feed", feeding.store().pids(), seconds -> fed(feeding, seconds))),
            TurnSchedule.ofRates(9, 0.6, 30));
    Table table = new Table("the cluster", "puts, times those without a history");
    table.row("keeps its history on disk", all.get(1).over(all.get(0)));
    table.row("keeps it, and a feed reads all changes", all.get(2).over(all.get(0)));
    return table;
  }

  /** A turn with a feed. It is lengthened by the time until the feed has read its last put. */
  private Turn fed(Servers feeding, double seconds) throws Exception {
    ByteString last = ByteString.copyFromUtf8("last");
    try (Feed feed = feeding.client.feed(FeedSpec.all()).get()) {
      Future<?> reader = Driver.start("feed", () -> readUntil(feed, last));
      long start = System.nanoTime();
      Turn turn = testbed.driver.run(feeding.store(), Load.PUT_MANY, seconds);
      double loaded = Driver.secondsSince(start);
      feeding.client.put(last, last).join();
      reader.get(1, TimeUnit.MINUTES);
      return turn.stretched(Driver.secondsSince(start) / loaded);
    }
  }

  private static void readUntil(Feed feed, ByteString key) {
    boolean isRead = false;
    while (!isRead) {
      isRead =
          feed.next().join() instanceof FeedEvent.Changes next
              && next.changes().stream().anyMatch(change -> change.key().equals(key));
    }
  }

  private void underLoad(Load load, Table table) throws Exception {
    testbed.driver.warm(testbed.driver.side(cluster.store(), load), 6);
    double failures = failures();
    List<Double> pauses = new ArrayList<>();
    Map<Integer, Double> paused = new TreeMap<>();
    longestPauseMillis(paused);
    Driver.Event cuts =
        () -> {
          for (int cut = 0; cut < testbed.sized(CUTS); cut++) {
            Thread.sleep(BETWEEN_MILLIS);
            cluster.client.cut().join();
            pauses.add(longestPauseMillis(paused));
          }
        };
    Turns turns = testbed.driver.during(cuts, cluster.store(), load);
    table.row(
        load,
        pauses.size(),
        Math.round(failures() - failures),
        Quantiles.median().compute(pauses),
        Collections.max(pauses),
        turns.highest(Turn::longestMillis));
  }

  private double failures() throws IOException {
    double sum = 0;
    for (int node : cluster.ids()) {
      sum += cluster.metric(node, "flotilla_cut_failures_total");
    }
    return sum;
  }

  /** The most that any node has paused since {@code totals} was last brought up to date. */
  private double longestPauseMillis(Map<Integer, Double> totals) throws IOException {
    double longest = 0;
    for (int node : cluster.ids()) {
      double total = cluster.metric(node, PAUSE);
      longest = Math.max(longest, total - totals.getOrDefault(node, total));
      totals.put(node, total);
    }
    return 1e3 * longest;
  }
}
