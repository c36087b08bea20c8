package io.flotilla.bench.measure;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import com.google.common.hash.Hashing;
import io.flotilla.bench.measure.RedisLoad.Server;
import io.flotilla.shardkv.redis.resp.Request;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** What the command on one element costs the servers in a large collection, against a small one. */
final class CollectionSizes {
  private static final int SMALL = 100;
  private static final int LARGE = 1_000_000;
  private static final int LARGE_IN_SMOKE = 1_000;
  private static final int ADDED_AT_ONCE = 5_000;

  private final Servers cluster;

  private CollectionSizes(Servers cluster) {
    this.cluster = cluster;
  }

  static Table measure(Driver driver, Servers cluster, boolean isSmoke) throws Exception {
    CollectionSizes sizes = new CollectionSizes(cluster);
    int large = isSmoke ? LARGE_IN_SMOKE : LARGE;
    sizes.fill(SMALL);
    sizes.fill(large);
    Table table = new Table("command", "server CPU at 100, µs", "at a million, times that");
    for (String command : List.of("HGET", "HSET", "ZADD", "RPOPLPUSH")) {
      List<Turns> both =
          driver.compare(
              List.of(sizes.side(command, SMALL), sizes.side(command, large)),
              new TurnSchedule(3, 0.3, 12, Turn::serverMicros));
      table.row(
          command, both.get(0).serverMicros(), both.get(1).over(both.get(0), Turn::serverMicros));
    }
    return table;
  }

  /** Members that follow each other in the stored order share pages, which makes this quick. */
  private void fill(int size) throws IOException {
    List<String> members =
        IntStream.range(0, size)
            .mapToObj(
                i ->
                    Map.entry(
                        Integer.toUnsignedLong(
                            Hashing.crc32c().hashString(member(i), UTF_8).asInt()),
                        member(i)))
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .toList();
    int score = 0;
    for (List<String> part : Lists.partition(members, ADDED_AT_ONCE)) {
      List<String> hash = new ArrayList<>(List.of("HSET", "redis/sized-hash" + size));
      List<String> sorted = new ArrayList<>(List.of("ZADD", "redis/sized-zset" + size));
      List<String> list = new ArrayList<>(List.of("RPUSH", "redis/sized-list" + size));
      for (String member : part) {
        hash.addAll(List.of(member, "0"));
        sorted.addAll(List.of(Integer.toString(score++), member));
        list.add(member);
      }
      RedisLoad.send(
          cluster.redis(1, false),
          Stream.of(hash, sorted, list)
              .map(words -> Request.of(words.toArray(String[]::new)))
              .toList());
    }
  }

  private Side side(String command, int size) {
    List<Long> pids = cluster.store().pids();
    List<Server> servers =
        cluster.ids().stream()
            .map(
                node ->
                    new Server(
                        cluster.redis(node, false),
                        random -> List.of(draw(command, size, random)),
                        false))
            .toList();
    return new Side(
        command + " at " + size,
        pids,
        seconds -> {
          long start = System.nanoTime();
          double before = Linux.MACHINE.cpuSeconds(pids);
          double rate = RedisLoad.rate(servers, RedisPart.CONNECTIONS, seconds);
          double micros =
              1e6 * (Linux.MACHINE.cpuSeconds(pids) - before) / (rate * Driver.secondsSince(start));
          return new Turn(rate, Double.NaN, Double.NaN, Double.NaN, micros, 0);
        });
  }

  private static Request draw(String command, int size, RandomGenerator random) {
    String member = member(random.nextInt(size));
    String number = Integer.toString(random.nextInt(size));
    String list = "redis/sized-list" + size;
    return switch (command) {
      case "HGET" -> Request.of(command, "redis/sized-hash" + size, member);
      case "HSET" -> Request.of(command, "redis/sized-hash" + size, member, number);
      case "ZADD" -> Request.of(command, "redis/sized-zset" + size, number, member);
      default -> Request.of(command, list, list);
    };
  }

  private static String member(int number) {
    return "member" + number;
  }
}
