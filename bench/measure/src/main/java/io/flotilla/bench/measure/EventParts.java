package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.LoadConfig;
import io.flotilla.bench.load.Workload;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.ScanPage;
import io.flotilla.v1.MoveMessage;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** What a client notices while something else happens in the cluster. */
final class EventParts {
  private static final Load BYSTANDER = Load.of(Workload.PUT, 8);
  private static final long QUIET_MILLIS = 1_500;
  private static final int FILL_OUTSTANDING = 256;

  private static final int MOVED_VALUES = 128 << 10;
  private static final int EXPIRING_KEYS = 100_000;
  private static final int DELETED_KEYS = 1_000_000;
  private static final int SCANNERS = 50;
  private static final int SCANNED_VALUES = 100;

  private final Lab lab;
  private final Cluster cluster;
  private final Turns before = new Turns(new ArrayList<>());
  private final Turns during = new Turns(new ArrayList<>());
  private final List<Double> durations = new ArrayList<>();

  private EventParts(Lab lab) throws Exception {
    this.lab = lab;
    this.cluster = lab.cluster();
    lab.driver.warm(cluster.store, List.of(BYSTANDER));
  }

  static void moves(Lab lab, Section section) throws Exception {
    EventParts part = new EventParts(lab);
    Cluster cluster = part.cluster;
    part.fill("moved/", lab.sized(MOVED_VALUES), 1 << 10, FILL_OUTSTANDING);
    // The first moves run code that is not compiled yet.
    cluster.resize(Cluster.GROUPS + 1);
    List<MoveMessage> earlier = cluster.client.admin().moves(true).join().getMovesList();
    long lastId = earlier.stream().mapToLong(MoveMessage::getId).max().orElse(0);

    for (int round = 0; round < lab.rounds; round++) {
      int groups = Cluster.GROUPS + round % 2;
      part.quiet();
      part.event(() -> cluster.resize(groups));
    }
    if (lab.rounds % 2 == 0) {
      cluster.resize(Cluster.GROUPS);
    }
    List<MoveMessage> moves =
        cluster.client.admin().moves(true).join().getMovesList().stream()
            .filter(move -> move.getId() > lastId && move.getPhase().equals("DONE"))
            .toList();
    section.add(part.table("while shards move"));
    section.add(
        """
        A group joined or left in {} s, in the median. Of {} moves, the median one copied {} MiB and paused its
        shard for {} ms. The longest pause was {} ms.
        """,
        part.seconds(),
        moves.size(),
        Turns.median(moves, MoveMessage::getBytes) / (1 << 20),
        Turns.median(moves, MoveMessage::getPauseMs),
        moves.stream().mapToDouble(MoveMessage::getPauseMs).max().orElseThrow());
  }

  static void expiry(Lab lab, Section section) throws Exception {
    EventParts part = new EventParts(lab);
    FlotillaClient client = part.cluster.client;
    int keys = lab.sized(EXPIRING_KEYS);
    // This warms the code up, and shows how far ahead the real deadlines must be.
    Instant start = Instant.now();
    part.fillExpiring(keys, start.plus(Duration.ofHours(1)));
    Duration filling = Duration.between(start, Instant.now());
    part.quiet();
    Instant due = Instant.now().plus(filling.multipliedBy(3).dividedBy(2)).plusSeconds(3);
    part.fillExpiring(keys, due);
    if (Instant.now().isAfter(due)) {
      throw new IOException("the keys were not written before their deadline");
    }
    Thread.sleep(Math.max(0, Duration.between(Instant.now(), due).toMillis()));
    // These keys are due last. A stale read shows a key until it is removed.
    Callable<Boolean> areRemoved =
        () ->
            IntStream.range(keys - 100, keys)
                .allMatch(i -> client.get(key("due/", i), ReadLevel.STALE).join().isEmpty());
    part.event(() -> lab.site().await("the keys are removed", areRemoved));
    section.add(part.table("while keys expire"));
    section.add(
        "The last of {} keys was removed {} s after the first deadline.", keys, part.seconds());
  }

  static void scans(Lab lab, Section section) throws Exception {
    EventParts part = new EventParts(lab);
    part.fill("scanned/", lab.sized(SCANNED_VALUES), 1_000_000, 4);
    Range range = Range.prefix("scanned/").pageSize(10);
    FlotillaClient scanner = lab.site().own(FlotillaClient.connect(part.cluster.config));
    int pages = lab.sized(3 * SCANNERS);
    Driver.Event scans = () -> Driver.fill(pages, SCANNERS, page -> scanner.scan(range));
    scans.run();

    for (int round = 0; round < lab.rounds; round++) {
      part.quiet();
      part.event(scans);
    }
    section.add(part.table("beside the scans"));
    section.add("The scans read {} pages a second.", pages / part.seconds());
  }

  static void deletes(Lab lab, Section section) throws Exception {
    EventParts servers = new EventParts(lab);
    EventParts loop = new EventParts(lab);
    FlotillaClient client = lab.site().own(FlotillaClient.connect(servers.cluster.config));
    Range range = Range.prefix("deleted/");
    int keys = lab.sized(DELETED_KEYS);
    // This warms the code up.
    servers.fill("deleted/", keys / 10, 100, FILL_OUTSTANDING);
    client.deleteRange(range).join();
    servers.fill("deleted/", keys, 100, FILL_OUTSTANDING);
    servers.quiet();
    servers.event(() -> client.deleteRange(range).join());
    loop.fill("looped/", keys, 100, FILL_OUTSTANDING);
    loop.event(() -> deleteInALoop(client, Range.prefix("looped/").keysOnly()));
    Table table =
        new Table(
            "keys",
            "range delete, s",
            "client's loop, s",
            "times as fast",
            "writer's p99, times that before");
    table.row(
        keys,
        servers.seconds(),
        loop.seconds(),
        loop.seconds() / servers.seconds(),
        servers.during.p99Millis() / servers.before.p99Millis());
    section.add(table);
    section.add(servers.table("beside the range delete"));
  }

  private static void deleteInALoop(FlotillaClient client, Range range) {
    for (Optional<Range> rest = Optional.of(range); rest.isPresent(); ) {
      ScanPage page = client.scan(rest.get()).join();
      client.deleteAll(page.rows().stream().map(ScanPage.Row::key).toList()).join();
      rest = page.next().map(range::after);
    }
  }

  static void failover(Lab lab, Section section) throws Exception {
    EventParts part = new EventParts(lab);
    part.cluster.spreadLeaders();
    part.event(
        () -> {
          Thread.sleep(500);
          part.cluster.servers.get(0).destroyForcibly();
          Thread.sleep(3_000);
        });
    lab.discardCluster();
    section.add("No put failed, and the slowest one took {} ms.", part.during.longestMillis());
  }

  private void quiet() throws Exception {
    Turns turns = lab.driver.during(() -> Thread.sleep(QUIET_MILLIS), cluster.store, BYSTANDER);
    before.reports().addAll(turns.reports());
  }

  private void event(Driver.Event event) throws Exception {
    Driver.Event timed =
        () -> {
          long start = System.nanoTime();
          event.run();
          durations.add(Driver.secondsSince(start));
        };
    during.reports().addAll(lab.driver.during(timed, cluster.store, BYSTANDER).reports());
  }

  private double seconds() {
    return Turns.median(durations, each -> each);
  }

  private Table table(String meanwhile) {
    Table table = new Table("the writer", "puts a second", "p50, ms", "p99, ms", "slowest put, ms");
    table.row(
        "before", before.rate(), before.p50Millis(), before.p99Millis(), before.longestMillis());
    table.row(
        meanwhile, during.rate(), during.p50Millis(), during.p99Millis(), during.longestMillis());
    return table;
  }

  private void fill(String prefix, int keys, int valueBytes, int outstanding) {
    Driver.fill(
        keys, outstanding, i -> cluster.client.put(key(prefix, i), Driver.value(valueBytes, i)));
  }

  /** Spreads the deadlines over one second. */
  private void fillExpiring(int keys, Instant due) {
    ByteString value = Driver.value(LoadConfig.VALUE_BYTES_DEFAULT, 0);
    IntFunction<PutOptions> deadline = i -> PutOptions.expiresAt(due.plusMillis(i * 1_000L / keys));
    Driver.fill(
        keys, FILL_OUTSTANDING, i -> cluster.client.put(key("due/", i), value, deadline.apply(i)));
  }

  private static ByteString key(String prefix, int number) {
    return ByteString.copyFromUtf8(prefix + number);
  }
}
