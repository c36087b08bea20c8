package io.flotilla.bench.measure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.Caller;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.tls.Tls;
import io.flotilla.bench.load.KeyNames;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.shardkv.top.TopReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;

/** What {@code ctl top} costs and finds, and how fast and how right {@code ctl usage} is. */
final class TopPart {
  private static final int TURN_MILLIS = 2_000;
  private static final int TURNS_A_ROUND = 3;
  private static final int FILL_OUTSTANDING = 2_048;
  private static final int HOT_MILLIS = 5_000;
  private static final int HOT_PERCENT = 2;
  private static final Family HOT_FAMILY = new Family("user:ap:", 1_000_000, 40);

  /** One tag makes a shard huge. Large values have a prefix of their own, or hide among others. */
  private static final List<Family> FAMILIES =
      List.of(
          HOT_FAMILY,
          new Family("user:eu:", 3_000_000, 40),
          new Family("user:us:", 2_000_000, 40),
          new Family("order:", 2_900_000, 100),
          new Family("order:15", 60, 1_000_000),
          new Family("{tenant}", 1_000_000, 20),
          new Family("log:", 100_000, 1_000),
          new Family("image:", 200, 500_000));

  private record Family(String start, int keys, int valueBytes) {
    ByteString key(int number) {
      // The ending keeps the keys of the two families of orders apart.
      return ByteString.copyFromUtf8(start + number + "." + start.length());
    }
  }

  private TopPart() {}

  static void measure(Lab lab, Section section) throws Exception {
    lab.discardCluster();
    SoloNode node = new SoloNode(lab.site(), "top", lab.release);
    node.start();
    section.add(puts(lab, node));
    command(lab, node, "delete", "--prefix=" + KeyNames.PREFIX);
    TreeMap<String, long[]> truth = new TreeMap<>();
    for (Family family : FAMILIES) {
      truth.put(family.start, fill(node, family, lab.sized(family.keys)));
    }
    Table table =
        new Table("--prefix", "time, s", "line", "keys", "error, %", "MB", "error of MB, %");
    usage(lab, node, "", truth, table);
    usage(lab, node, "user:", truth, table);
    section.add(
        "`ctl usage` with {} keys, including the start of the command:",
        truth.values().stream().mapToLong(sums -> sums[0]).sum());
    section.add(table);
    hotKey(lab, node, section);
  }

  private static Table puts(Lab lab, SoloNode node) throws Exception {
    Store store =
        new Store(
            "Flotilla", ProcessHandle.of(node.pid()).stream().toList(), List.of(node.client()));
    ShardMap map;
    try (FlotillaClient client = FlotillaClient.connect(ClientConfig.of(List.of(node.address())))) {
      map = client.admin().query(-1).join();
    }
    Caller caller =
        Caller.direct(lab.site().own(new GrpcRpc(RpcLimits.DEFAULT, Tls.NONE))).whenConnected();
    Duration time = Duration.ofMillis(lab.sized(TURN_MILLIS));
    Driver.Event top =
        () -> {
          TopReport report = TopReport.ask(caller, map, time, Duration.ofMinutes(1)).join();
          if (!report.troubles().isEmpty()) {
            throw new IOException(String.join("; ", report.troubles()));
          }
        };
    List<Driver.Event> events = List.of(() -> Thread.sleep(time.toMillis()), top);
    List<Turns> turns = List.of(new Turns(), new Turns());
    lab.driver.warm(store, List.of(Load.PUT_MANY));
    // The first samples make the server compile the path of a put again.
    lab.driver.during(top, store, Load.PUT_MANY);
    lab.driver.warm(store, List.of(Load.PUT_MANY));
    for (int turn = 0; turn < 2 * TURNS_A_ROUND * lab.rounds; turn++) {
      int which = (turn + 1) / 2 % 2;
      Turns taken = lab.driver.during(events.get(which), store, Load.PUT_MANY);
      turns.get(which).reports().addAll(taken.reports());
    }
    Table table = new Table("`ctl top`", "puts a second", "share", "server CPU of a put, µs");
    for (int which = 0; which < turns.size(); which++) {
      Turns each = turns.get(which);
      table.row(
          which == 0 ? "does not run" : "runs",
          each.rate(),
          which == 0 ? "" : each.rates().over(turns.get(0).rates()),
          each.serverMicros());
    }
    return table;
  }

  /** Returns the number of keys and their bytes. */
  private static long[] fill(SoloNode node, Family family, int keys) {
    Text.say("putting %,d keys that start with %s", keys, family.start);
    long[] sums = {keys, (long) keys * family.valueBytes};
    Driver.fill(
        keys,
        Math.min(FILL_OUTSTANDING, (8 << 20) / family.valueBytes),
        number -> {
          ByteString key = family.key(number);
          sums[1] += key.size();
          return node.client().put(key, Driver.value(family.valueBytes, number));
        });
    return sums;
  }

  private static void usage(
      Lab lab, SoloNode node, String prefix, NavigableMap<String, long[]> truth, Table table)
      throws Exception {
    long start = System.nanoTime();
    String output = command(lab, node, "ctl", "usage", "--prefix=" + prefix, "--output=json");
    double seconds = Driver.secondsSince(start);
    for (JsonNode line : new ObjectMapper().readTree(output).required("prefixes")) {
      String name = line.required("prefix").asText();
      var families = truth.subMap(name, name + Character.MAX_VALUE).values();
      long keys = families.stream().mapToLong(sums -> sums[0]).sum();
      long bytes = families.stream().mapToLong(sums -> sums[1]).sum();
      table.row(
          prefix.isEmpty() ? "none" : "`" + prefix + "`",
          seconds,
          "`" + name + "`",
          keys,
          100 * (line.required("keys").asDouble() / keys - 1),
          bytes / 1e6,
          100 * (line.required("bytes").asDouble() / bytes - 1));
    }
  }

  private static void hotKey(Lab lab, SoloNode node, Section section) throws Exception {
    int keys = lab.sized(HOT_FAMILY.keys);
    ByteString hot = HOT_FAMILY.key(0);
    ByteString value = Driver.value(HOT_FAMILY.valueBytes, 0);
    SplittableRandom random = new SplittableRandom(1);
    String seconds = "--seconds=" + lab.sized(HOT_MILLIS) / 1e3;
    FutureTask<String> top =
        new FutureTask<>(() -> command(lab, node, "ctl", "top", seconds, "--output=json"));
    new Thread(top, "top").start();
    while (!top.isDone()) {
      Driver.fill(
          FILL_OUTSTANDING,
          Load.PUT_MANY.outstanding(),
          number -> {
            boolean isHot = random.nextInt(100) < HOT_PERCENT;
            return node.client().put(isHot ? hot : HOT_FAMILY.key(random.nextInt(keys)), value);
          });
    }
    JsonNode found = new ObjectMapper().readTree(top.get()).required("keys");
    if (!found.path(0).path("key").asText().equals(hot.toStringUtf8())) {
      throw new IOException("ctl top has not put the hot key first, but " + found.path(0));
    }
    section.add(
        "Of {} keys, one gets {} % of the puts. `ctl top` names it first with {} %, and gives the"
            + " next key {} %.",
        keys,
        HOT_PERCENT,
        found.path(0).path("percent").asText(),
        found.path(1).path("percent").asText());
  }

  private static String command(Lab lab, SoloNode node, String... arguments) throws Exception {
    List<String> words = new ArrayList<>(List.of(lab.release.command().toString()));
    words.addAll(List.of(arguments));
    words.addAll(List.of("--endpoints=" + node.address(), "--timeout=1m"));
    return lab.site().output(words.toArray(String[]::new));
  }
}
