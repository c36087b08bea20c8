package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.LoadReport;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** How long a switch-over keeps writers waiting, and what the way back transfers. */
final class SwitchesPart {
  private static final int VALUE_BYTES = 50_000;
  private static final int SMALL_KEYS = 2_000;
  private static final int LARGE_KEYS = 40_000;
  private static final int FILL_OUTSTANDING = 32;

  /** Each site writes so many keys of its own in the disaster. */
  private static final int DIFFERING_KEYS = 10_000;

  private static final int DIFFERING_VALUE_BYTES = 1_000;
  private static final double WARM_SECONDS = 20;
  private static final double TURN_SECONDS = 8;
  private static final long PROBE_PAUSE_MILLIS = 10;
  private static final double MEGA = 1e6;

  private final Lab lab;
  private final Site site;
  private final String command;
  private final Cluster first;
  private final Cluster second;

  /** It follows each switch, and shares no queue with the load. */
  private final FlotillaClient application;

  private final Table pauses =
      new Table("data, MB", "way", "puts a second", "pause, s", "slowest put, s", "command, s");

  private SwitchesPart(Lab lab) throws Exception {
    this.lab = lab;
    this.site = lab.site();
    this.command = lab.release.command().toString();
    this.first = new Cluster(site, "first", lab.release, false, /* keepsHistory= */ true);
    this.second = new Cluster(site, "second", lab.release, false, /* keepsHistory= */ true);
    this.application = site.own(FlotillaClient.connect(first.config));
  }

  static void measure(Lab lab, Section section) throws Exception {
    lab.discardCluster();
    new SwitchesPart(lab).measure(section);
  }

  /** The large size comes first, because a first copy is much faster than a feed of as much. */
  private void measure(Section section) throws Exception {
    lab.driver.warm(second.store, List.of(Load.PUT_MANY));
    second.client.deleteEverything().join();
    lab.driver.warm(first.store, List.of(Load.PUT_MANY));
    double rate = lab.driver.once(first.store, Load.PUT_MANY, 3).rate() / 3;
    fill(application, "small/", SMALL_KEYS, VALUE_BYTES);
    fill(application, "large/", LARGE_KEYS - SMALL_KEYS, VALUE_BYTES);
    Process mirror = site.start("mirror", mirror(first, second));
    catchUp(second);
    warmBothRoles(rate);
    thereAndBack(LARGE_KEYS, rate);
    application.withDeadline(Duration.ofMinutes(3)).deleteRange(Range.prefix("large/")).join();
    thereAndBack(SMALL_KEYS, rate);
    section.add(pauses);
    catchUp(second);
    site.kill(mirror);
    section.add(wayBack());
  }

  /** Six servers that still compile would leave no processor time for the load. */
  private void warmBothRoles(double rate) throws Exception {
    for (Cluster next : List.of(second, first)) {
      lab.driver.paced(first.store, Load.PUT_MANY, rate, WARM_SECONDS);
      catchUp(next);
      switchOver(next == second ? first : second, next);
    }
    lab.driver.paced(first.store, Load.PUT_MANY, rate, WARM_SECONDS);
  }

  private void thereAndBack(int keys, double rate) throws Exception {
    double megabytes = lab.sized(keys) * (VALUE_BYTES / MEGA);
    measureSwitch(megabytes, "there", first, second, rate);
    measureSwitch(megabytes, "back", second, first, rate);
  }

  private void measureSwitch(double megabytes, String way, Cluster from, Cluster to, double rate)
      throws Exception {
    catchUp(to);
    probe(0);
    long start = System.nanoTime();
    Future<?> switched = Driver.start("switch-over", () -> switchOver(from, to));
    List<LoadReport> reports = new ArrayList<>();
    Future<?> load = Driver.start("load", () -> putUntil(switched, rate, reports));
    double pause = 0;
    for (int turn = 0; !switched.isDone(); turn++) {
      pause = Math.max(pause, probe(turn));
      Thread.sleep(PROBE_PAUSE_MILLIS);
    }
    double seconds = Driver.secondsSince(start);
    switched.get();
    load.get();
    Turns turns = new Turns(reports);
    pauses.row(megabytes, way, turns.rate(), pause, turns.longestMillis() / 1e3, seconds);
  }

  private void putUntil(Future<?> end, double rate, List<LoadReport> reports) throws Exception {
    do {
      reports.addAll(lab.driver.paced(first.store, Load.PUT_MANY, rate, TURN_SECONDS).reports());
    } while (!end.isDone());
  }

  /** Returns the seconds of one put. */
  private double probe(int turn) {
    long start = System.nanoTime();
    application.put("probe/" + turn, "").join();
    return Driver.secondsSince(start);
  }

  /** No mirror runs, so the promotion loses all that the first cluster takes here. */
  private Table wayBack() throws Exception {
    long differing = fill(application, "lost/", DIFFERING_KEYS, DIFFERING_VALUE_BYTES);
    site.run("promote", command, "ctl", "promote", "--endpoints=" + endpoints(second));
    differing += fill(second.client, "new/", DIFFERING_KEYS, DIFFERING_VALUE_BYTES);
    CountingRelay relay = site.own(new CountingRelay());
    ProcessBuilder mirror = relay.carry(mirror(second, first));
    mirror.command().add("--lost-writes=" + site.directory("lost").resolve("writes.jsonl"));
    site.start("way-back", mirror);
    // A cut is recorded before it is applied, so only the next one shows that all is done.
    catchUp(first);
    catchUp(first);
    double far = relay.bytesOf(second);
    double near = relay.bytesOf(first);
    Table table =
        new Table(
            "keys and values that differ, MB",
            "traffic with the successor, MB",
            "traffic with the old primary, MB",
            "between the sites, for each byte that differs",
            "in all, for each byte that differs");
    table.row(differing / MEGA, far / MEGA, near / MEGA, far / differing, (far + near) / differing);
    return table;
  }

  /** Returns the bytes of the keys and values. */
  private long fill(FlotillaClient client, String prefix, int keys, int valueBytes) {
    IntFunction<ByteString> key = number -> ByteString.copyFromUtf8(prefix + number);
    int count = lab.sized(keys);
    Driver.fill(
        count, FILL_OUTSTANDING, at -> client.put(key.apply(at), Driver.value(valueBytes, at)));
    return IntStream.range(0, count)
        .mapToLong(at -> (long) key.apply(at).size() + valueBytes)
        .sum();
  }

  private void catchUp(Cluster standby) throws Exception {
    long now = System.currentTimeMillis();
    site.await("the standby has caught up", () -> StandbyPart.moment(standby) >= now);
  }

  private void switchOver(Cluster from, Cluster to) throws Exception {
    site.run(
        "switch-over",
        command,
        "ctl",
        "switch-over",
        "--from=" + endpoints(from),
        "--endpoints=" + endpoints(to));
  }

  private ProcessBuilder mirror(Cluster from, Cluster to) {
    return new ProcessBuilder(
        command, "mirror", "--from=" + endpoints(from), "--endpoints=" + endpoints(to));
  }

  private static String endpoints(Cluster cluster) {
    return String.join(",", cluster.config.endpoints());
  }
}
