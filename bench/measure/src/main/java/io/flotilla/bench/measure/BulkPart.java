package io.flotilla.bench.measure;

import com.google.common.math.Quantiles;
import com.google.protobuf.ByteString;
import io.flotilla.bench.load.LoadConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/** Work on many keys at once. It empties the shared cluster first. */
final class BulkPart {
  private static final int KEYS = 1_000_000;
  private static final int DELETED_KEYS = 70_000;
  private static final int EXPIRING_KEYS = 40_000;
  private static final int FILL_OUTSTANDING = 1_024;

  private final Testbed testbed;
  private final Servers cluster;
  private final FlotillaClient client;
  private final List<Double> deletes = new ArrayList<>();
  private final List<Double> expiries = new ArrayList<>();

  /** The keys from this number on are deleted. The writer uses the first ones. */
  private int end;

  /** How far ahead of their first put the deadlines of the expiring keys must be. */
  private Duration lead = Duration.ofSeconds(2);

  private BulkPart(Testbed testbed) throws Exception {
    this.testbed = testbed;
    this.cluster = testbed.cluster();
    this.client = cluster.client;
    this.end = testbed.sized(KEYS);
  }

  static void measure(Testbed testbed, Section section) throws Exception {
    new BulkPart(testbed).measure(section);
  }

  private void measure(Section section) throws Exception {
    client.deleteEverything().join();
    Store store = cluster.store();
    new LargeKeySet(end, LoadConfig.VALUE_BYTES_DEFAULT).into(store);
    Table times = new Table("work", "seconds");
    times.row("count all " + Text.of(end) + " keys", Driver.secondsOf(() -> requireAll(cluster)));
    String backup = testbed.scope().directory("backup").toString();
    times.row("`ctl backup`", cluster.ctl("backup", backup, "--timeout=60s"));
    Servers empty = testbed.start(Setup.PLAIN.named("restored"));
    times.row("`ctl restore` into a new cluster", empty.ctl("restore", backup, "--timeout=60s"));
    requireAll(empty);
    empty.scope.clear();

    Side alone = testbed.driver.alone(store, Load.PUT_FEW);
    Side deleting = new Side("range deletes", store.pids(), seconds -> delete());
    Table writer = EventParts.writerTable();
    EventParts.addWriter(
        writer,
        "beside a range delete",
        testbed.driver.compare(List.of(alone, deleting), TurnSchedule.ofRates(0, 0.5, 20)));
    Side expiring = new Side("expiries", store.pids(), seconds -> expire());
    EventParts.addWriter(
        writer,
        "beside expiring keys",
        testbed.driver.compare(List.of(alone, expiring), TurnSchedule.ofRates(0, 0.5, 25)));
    times.row(
        "delete a range of " + Text.of(testbed.sized(DELETED_KEYS)) + " keys, beside the writer",
        Quantiles.median().compute(deletes));
    times.row(
        "remove " + Text.of(testbed.sized(EXPIRING_KEYS)) + " expired keys, beside the writer",
        Quantiles.median().compute(expiries));
    section.add(times);
    section.add(writer);
  }

  private void requireAll(Servers servers) throws IOException {
    long counted = servers.client.count(Range.all()).join();
    if (counted != end) {
      throw new IOException("it counted " + counted + " of " + end + " keys");
    }
  }

  private Turn delete() throws Exception {
    if (end < 2 * testbed.sized(DELETED_KEYS)) {
      end = testbed.sized(KEYS);
      new LargeKeySet(end, LoadConfig.VALUE_BYTES_DEFAULT).into(cluster.store());
    }
    return testbed.driver.during(this::deleteLastKeys, cluster.store(), Load.PUT_FEW).asOne();
  }

  private void deleteLastKeys() throws IOException {
    int count = testbed.sized(DELETED_KEYS);
    Range range = Range.all().from(LargeKeySet.key(end - count)).to(LargeKeySet.key(end));
    end -= count;
    long start = System.nanoTime();
    long gone = client.deleteRange(range).join();
    deletes.add(Driver.secondsSince(start));
    if (gone != count) {
      throw new IOException("it deleted " + gone + " of " + count + " keys");
    }
  }

  /** Writes keys that are all due within a moment, and runs the writer from that moment on. */
  private Turn expire() throws Exception {
    int keys = testbed.sized(EXPIRING_KEYS);
    Instant due;
    do {
      Instant start = Instant.now();
      Instant first = start.plus(lead);
      Driver.fill(
          keys,
          FILL_OUTSTANDING,
          i ->
              client.put(
                  dueKey(i),
                  Driver.value(LoadConfig.VALUE_BYTES_DEFAULT, i),
                  PutOptions.expiresAt(first.plusMillis(i * 100L / keys))));
      lead = Duration.between(start, Instant.now()).multipliedBy(2);
      due = first;
    } while (Instant.now().isAfter(due));
    Thread.sleep(Math.max(0, Duration.between(Instant.now(), due).toMillis()));
    Driver.Event removal = () -> expiries.add(Driver.secondsOf(() -> awaitRemoval(keys)));
    return testbed.driver.during(removal, cluster.store(), Load.PUT_FEW).asOne();
  }

  /** It asks for the keys that are due last. A stale read shows a key until it is removed. */
  private void awaitRemoval(int keys) throws Exception {
    cluster.scope.await(
        "the keys are removed",
        () ->
            IntStream.range(keys - 100, keys)
                .allMatch(i -> client.get(dueKey(i), ReadLevel.STALE).join().isEmpty()));
  }

  private static ByteString dueKey(int number) {
    return ByteString.copyFromUtf8("due/" + number);
  }
}
