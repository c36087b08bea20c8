package io.flotilla.bench.measure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.rpc.Caller;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.base.tls.Tls;
import io.flotilla.shardkv.top.TopReport;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** What {@code ctl top} costs puts, and how fast and how right {@code ctl usage} is. */
final class TopPart {
  private static final int TURN_MILLIS = 3_000;
  private static final int TURNS_A_ROUND = 3;
  private static final int FILL_OUTSTANDING = 2_048;

  /** One tag makes a shard huge. Large values have a prefix of their own, or hide among others. */
  private static final List<Family> FAMILIES =
      List.of(
          new Family("user:eu:", 4_000_000, 40),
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
    section.add(puts(lab));
    lab.discardCluster();
    SoloNode node = new SoloNode(lab.site(), "usage", lab.release);
    node.start();
    TreeMap<String, long[]> truth = new TreeMap<>();
    for (Family family : FAMILIES) {
      truth.put(family.start, fill(node, family, lab.sized(family.keys)));
    }
    Table table =
        new Table("--prefix", "time, s", "line", "keys", "error, %", "MB", "error of MB, %");
    usage(lab, node, "", truth, table);
    usage(lab, node, "user:", truth, table);
    section.add(
        "`ctl usage` on one node with {} keys, including the start of the command:",
        truth.values().stream().mapToLong(sums -> sums[0]).sum());
    section.add(table);
  }

  private static Table puts(Lab lab) throws Exception {
    Cluster cluster = lab.cluster();
    ShardMap map = cluster.client.admin().query(-1).join();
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
    List<Turns> turns = List.of(new Turns(new ArrayList<>()), new Turns(new ArrayList<>()));
    lab.driver.warm(cluster.store, List.of(Load.PUT_MANY));
    // The first samples make the servers compile the path of a put again.
    lab.driver.during(top, cluster.store, Load.PUT_MANY);
    lab.driver.warm(cluster.store, List.of(Load.PUT_MANY));
    for (int turn = 0; turn < 2 * TURNS_A_ROUND * lab.rounds; turn++) {
      int which = (turn + 1) / 2 % 2;
      Turns taken = lab.driver.during(events.get(which), cluster.store, Load.PUT_MANY);
      turns.get(which).reports().addAll(taken.reports());
    }
    Table table = new Table("`ctl top`", "puts a second", "share", "server CPU of a put, us");
    for (int which = 0; which < turns.size(); which++) {
      Turns each = turns.get(which);
      table.row(
          which == 0 ? "does not run" : "runs",
          each.rate(),
          each.rate() / turns.get(0).rate(),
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
      Lab lab, SoloNode node, String prefix, TreeMap<String, long[]> truth, Table table)
      throws Exception {
    long start = System.nanoTime();
    String output =
        lab.site()
            .output(
                lab.release.command().toString(),
                "ctl",
                "usage",
                "--endpoints=" + node.address(),
                "--timeout=1m",
                "--prefix=" + prefix,
                "--output=json");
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
}
