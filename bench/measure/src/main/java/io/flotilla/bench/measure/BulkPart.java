package io.flotilla.bench.measure;

import com.google.common.collect.ImmutableMap;
import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Work on many keys at once, in the large store of {@link MillionsPart}. */
final class BulkPart {
  private static final int EXPIRING_KEYS = 100_000;
  private static final int FILL_OUTSTANDING = 1_024;
  private static final int WARM_SECONDS_MAX = 12;
  private static final int REST_SECONDS_MAX = 5;

  private final Lab lab;
  private final Servers servers;
  private final FlotillaClient client;
  private final List<Double> counts = new ArrayList<>();
  private final List<Double> backups = new ArrayList<>();
  private final List<Double> restores = new ArrayList<>();
  private final List<Double> lonelyDeletes = new ArrayList<>();
  private final Bystander deletes;
  private final Bystander expiries;
  private long counted;

  /** One piece of work on one cluster. */
  private interface Work {
    void run(BulkPart part) throws Exception;
  }

  private BulkPart(Lab lab, Release release) throws Exception {
    this.lab = lab;
    servers = lab.large(release);
    client = servers.client;
    deletes = new Bystander(lab, servers.store());
    expiries = new Bystander(lab, servers.store());
    if (client.get(Filling.key(lab.keys - 1)).join().isEmpty()) {
      Filling.of(lab, servers.site, servers.store());
    }
  }

  static void measure(Lab lab, Section section) throws Exception {
    lab.signKeys(section);
    List<BulkPart> parts = new ArrayList<>(List.of(new BulkPart(lab, lab.release)));
    for (Release release : lab.earlier()) {
      lab.driver.attempt(
          "The load of the previous release", () -> parts.add(new BulkPart(lab, release)));
    }
    for (int round = 0; round < lab.rounds; round++) {
      inTurns(parts, "count", BulkPart::count);
    }
    inTurns(parts, "backup", BulkPart::backUp);
    inTurns(parts, "range delete", BulkPart::delete);
    inTurns(parts, "expiry", BulkPart::expire);
    // The new servers need the memory.
    parts.forEach(part -> part.servers.site.clear());
    inTurns(parts, "restore", BulkPart::restore);

    BulkPart ours = parts.get(0);
    Table times = new Table("work", "seconds");
    ours.seconds().forEach((work, seconds) -> times.row(work, seconds.median()));
    section.add(times);
    section.add(ours.writer());
    section.into(Section.DETAILS);
    for (BulkPart part : parts) {
      section.add(
          "With {}, the restore took {} times as long as the backup.",
          part.servers.name,
          new Sample(part.restores).median() / new Sample(part.backups).median());
    }
    for (BulkPart old : parts.subList(1, parts.size())) {
      Table table = new Table("work", "this version, s", old.servers.name + ", s", "times as fast");
      ours.seconds()
          .forEach(
              (work, seconds) -> {
                Sample theirs = old.seconds().getOrDefault(work, Sample.of());
                table.row(work, seconds.median(), theirs.median(), theirs.over(seconds));
              });
      section.add(table);
      section.add("The writer saw this with {}:", old.servers.name);
      section.add(old.writer());
    }
  }

  private static void inTurns(List<BulkPart> parts, String what, Work work) {
    for (BulkPart part : parts) {
      part.lab.driver.attempt(
          "The " + what + " of " + part.servers.name,
          () -> {
            Linux.cache(part.servers.site.directory("").toFile());
            work.run(part);
            part.lab.driver.rest(part.servers.store(), REST_SECONDS_MAX);
          });
    }
  }

  private void count() throws Exception {
    counts.add(said("count", Driver.secondsOf(() -> counted = client.count(Range.all()).join())));
    if (counted < lab.keys) {
      throw new IOException("it counted " + counted + " of " + lab.keys + " keys");
    }
  }

  private void backUp() throws Exception {
    backups.add(command(servers, "backup"));
  }

  private void restore() throws Exception {
    Site site = lab.site().child();
    try {
      Servers empty = new Servers(site, servers.name + " restored", servers.release);
      double seconds = command(empty, "restore");
      long restored = empty.client.count(Range.all()).join();
      if (restored != counted) {
        throw new IOException("the restore gave " + restored + " of " + counted + " keys");
      }
      restores.add(seconds);
    } finally {
      site.clear();
    }
  }

  private double command(Servers cluster, String verb) throws Exception {
    String name = servers.name.replace(' ', '-');
    String[] words = {
      "" + cluster.release.command(),
      "ctl",
      verb,
      "" + lab.site().directory("backup-" + name),
      "--timeout=60s",
      "--endpoints=" + String.join(",", cluster.endpoints())
    };
    return said(verb, Driver.secondsOf(() -> cluster.site.run(name + "-" + verb, words)));
  }

  /** The later two thirds of the keys go, because the writer uses the first ones. */
  private void delete() throws Exception {
    // This warms the code up.
    delete(deleted() / 2, deleted() / 10);
    lonelyDeletes.add(said("range delete", Driver.secondsOf(() -> delete(deleted(), deleted()))));
    lab.driver.rest(servers.store(), REST_SECONDS_MAX);
    lab.driver.warm(servers.store(), List.of(Bystander.LOAD), WARM_SECONDS_MAX);
    deletes.quiet();
    deletes.beside(() -> delete(lab.keys - deleted(), deleted()));
    said("range delete beside the writer", deletes.seconds().median());
  }

  private void delete(int first, int count) throws IOException {
    long gone = client.deleteRange(range(first, first + count)).join();
    if (gone != count) {
      throw new IOException("it deleted " + gone + " of " + count + " keys");
    }
  }

  private void expire() throws Exception {
    int keys = lab.sized(EXPIRING_KEYS);
    // This warms the code up.
    fillExpiring(keys / 10, Instant.now().plusSeconds(1));
    awaitRemoval(keys / 10);
    // This shows how far ahead the real deadlines must be.
    Instant start = Instant.now();
    fillExpiring(keys, start.plus(Duration.ofHours(1)));
    Duration filling = Duration.between(start, Instant.now());
    lab.driver.rest(servers.store(), REST_SECONDS_MAX);
    expiries.quiet();
    Instant due = Instant.now().plus(filling.multipliedBy(3).dividedBy(2)).plusSeconds(3);
    fillExpiring(keys, due);
    if (Instant.now().isAfter(due)) {
      throw new IOException("the keys were not written before their deadline");
    }
    Thread.sleep(Math.max(0, Duration.between(Instant.now(), due).toMillis()));
    expiries.beside(() -> awaitRemoval(keys));
    said("expiry", expiries.seconds().median());
  }

  /** It asks for the keys that are due last. A stale read shows a key until it is removed. */
  private void awaitRemoval(int keys) throws Exception {
    servers.site.await(
        "the keys are removed",
        () ->
            IntStream.range(keys - 100, keys)
                .allMatch(i -> client.get(dueKey(i), ReadLevel.STALE).join().isEmpty()));
  }

  /** Spreads the deadlines over one second. */
  private void fillExpiring(int keys, Instant due) {
    Driver.fill(
        keys,
        FILL_OUTSTANDING,
        i ->
            client.put(
                dueKey(i),
                Filling.value(i),
                PutOptions.expiresAt(due.plusMillis(i * 1_000L / keys))));
  }

  private Map<String, Sample> seconds() {
    Map<String, Sample> all = new LinkedHashMap<>();
    all.put("count all " + Text.of(lab.keys) + " keys", new Sample(counts));
    all.put("`ctl backup`", new Sample(backups));
    all.put("`ctl restore` into an empty cluster", new Sample(restores));
    all.put("delete a range of " + Text.of(deleted()) + " keys", new Sample(lonelyDeletes));
    all.put("the same beside the writer", deletes.seconds());
    all.put("remove " + Text.of(lab.sized(EXPIRING_KEYS)) + " expired keys", expiries.seconds());
    return all;
  }

  private Table writer() {
    Table table =
        new Table(
            "the writer",
            "puts a second",
            "before",
            "p99, ms",
            "before",
            "p99, times that before",
            "slowest put, ms");
    ImmutableMap.of("beside the range delete", deletes, "beside the expiry", expiries)
        .forEach(
            (name, writer) ->
                table.row(
                    name,
                    writer.during.rate(),
                    writer.before.rate(),
                    writer.during.p99Millis(),
                    writer.before.p99Millis(),
                    writer.during.p99s().over(writer.before.p99s()),
                    writer.during.longestMillis()));
    return table;
  }

  private int deleted() {
    return lab.keys / 3;
  }

  private double said(String work, double seconds) {
    Text.say("%s, %s: %.2f s", servers.name, work, seconds);
    return seconds;
  }

  private static Range range(int from, int to) {
    return Range.all().from(Filling.key(from)).to(Filling.key(to));
  }

  private static ByteString dueKey(int number) {
    return ByteString.copyFromUtf8("due/" + number);
  }
}
