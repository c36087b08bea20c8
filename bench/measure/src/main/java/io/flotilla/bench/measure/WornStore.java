package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/** What the removal of many keys costs, and what they still cost when they are gone. */
final class WornStore {
  private static final int JOBS = 100_000;
  private static final int OUTSTANDING = 4_096;
  private static final ByteString VALUE = Driver.value(20, 0);
  private static final String FULL = NeighboursPart.TAG + "full/";
  private static final String DELETED = NeighboursPart.TAG + "deleted/";
  private static final String EXPIRED = NeighboursPart.TAG + "expired/";
  private static final long SPREAD_MILLIS = 1_000;

  private final Testbed testbed;
  private final Servers cluster;
  private final RatioTable rows;
  private final int jobs;

  /** How far ahead of their first put the deadlines must be. */
  private Duration lead = Duration.ofSeconds(3);

  private int removals;

  WornStore(Testbed testbed, Servers cluster, RatioTable rows) {
    this.testbed = testbed;
    this.cluster = cluster;
    this.rows = rows;
    this.jobs = testbed.sized(JOBS);
  }

  /** Each queue has one more job, which stays. */
  void fill() {
    for (String queue : List.of(FULL, DELETED, EXPIRED)) {
      Driver.fill(jobs + 1, OUTSTANDING, i -> cluster.client.put(key(queue, i), VALUE));
    }
  }

  void compareHeads() throws Exception {
    Driver.fill(jobs, OUTSTANDING, i -> cluster.client.delete(key(DELETED, i)));
    Driver.fill(
        jobs, OUTSTANDING, i -> cluster.client.touch(key(EXPIRED, i), Duration.ofSeconds(1)));
    awaitRemoval(EXPIRED);
    List<Store> heads = Stream.of(FULL, DELETED, EXPIRED).map(this::head).toList();
    List<Turns> all =
        testbed.driver.compare(
            heads, Load.GET_ONE, new TurnSchedule(3, 0.3, 16, Turn::serverMicros));
    String name = "the head of a queue after " + Text.of(jobs) + " jobs ";
    rows.add(name + "were deleted", "a full queue", RatioTable.CPU, all.get(1), all.get(0));
    rows.add(name + "expired", "a full queue", RatioTable.CPU, all.get(2), all.get(0));
  }

  void compareRemovals() throws InterruptedException {
    List<Long> pids = cluster.store().pids();
    Side spread = new Side("spread deadlines", pids, seconds -> remove(SPREAD_MILLIS));
    Side one = new Side("one deadline", pids, seconds -> remove(0));
    List<Turns> all =
        testbed.driver.compare(
            List.of(spread, one), new TurnSchedule(0, 0.25, 50, Turn::serverMicros));
    String name = "removing one of " + Text.of(jobs) + " keys with one deadline";
    rows.add(name, "spread deadlines", RatioTable.CPU, all.get(1), all.get(0));
  }

  private Store head(String queue) {
    ByteString prefix = ByteString.copyFromUtf8(queue);
    return PrefixReader.of(queue, cluster.store(), () -> prefix, 1, 1);
  }

  /** Writes keys with deadlines. The turn lasts from the first deadline until all are removed. */
  private Turn remove(long spreadMillis) throws Exception {
    String prefix = "{cache}/" + removals++ + "/";
    Instant due;
    do {
      Instant start = Instant.now();
      Instant first = start.plus(lead);
      IntFunction<PutOptions> end =
          i -> PutOptions.expiresAt(first.plusMillis(i * spreadMillis / jobs));
      Driver.fill(jobs, OUTSTANDING, i -> cluster.client.put(key(prefix, i), VALUE, end.apply(i)));
      lead = Duration.between(start, Instant.now()).multipliedBy(3).dividedBy(2);
      due = first;
    } while (Instant.now().isAfter(due));
    Thread.sleep(Math.max(0, Duration.between(Instant.now(), due).toMillis()));
    List<Long> pids = cluster.store().pids();
    double before = Linux.MACHINE.cpuSeconds(pids);
    double seconds = Driver.secondsOf(() -> awaitRemoval(prefix));
    double micros = 1e6 * (Linux.MACHINE.cpuSeconds(pids) - before) / jobs;
    return new Turn(jobs / seconds, Double.NaN, Double.NaN, Double.NaN, micros, 0);
  }

  /**
   * A scan that waits for a due key has the keys removed without pauses, which saves most of the
   * time. A stale read shows a key until it is removed.
   */
  private void awaitRemoval(String prefix) throws Exception {
    Range last = Range.prefix(key(prefix, jobs - 1));
    cluster.scope.await(
        "the keys are removed",
        () ->
            cluster.client.scan(last).join().rows().isEmpty()
                && cluster.client.get(key(prefix, jobs - 2), ReadLevel.STALE).join().isEmpty());
  }

  private static ByteString key(String prefix, int number) {
    return ByteString.copyFromUtf8(prefix).concat(LargeKeySet.key(number));
  }
}
