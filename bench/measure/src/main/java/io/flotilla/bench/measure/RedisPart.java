package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.bench.measure.RedisLoad.Server;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import io.flotilla.shardkv.redis.resp.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The Redis port beside a Redis that syncs each write and waits for one of its two replicas. */
final class RedisPart {
  static final String BENCHMARK = "redis-benchmark";

  private static final List<Integer> CONNECTIONS = List.of(50, 1_000);
  private static final int KEYS = 10_000;
  private static final int VALUE_BYTES = 100;
  private static final int TURN_MILLIS = 1_000;
  private static final int TRIES_MAX = 3;
  private static final int WARM_UP_MILLIS = 2_000;
  private static final int WARM_UP_ROUNDS_MAX = 7;
  private static final double WARM_COMPILER_SECONDS = 0.6;
  private static final int BENCHMARK_REQUESTS = 50_000;

  private enum Call {
    SET("SET"),
    GET("GET"),
    INCR("INCR"),
    HOT("INCR, one key");

    private final String title;

    Call(String title) {
      this.title = title;
    }

    List<String> keys() {
      String prefix = this == SET || this == GET ? "redis/value" : "redis/counter";
      return IntStream.range(0, this == HOT ? 1 : KEYS).mapToObj(i -> prefix + i).toList();
    }

    ByteString request(String key) {
      return ReplyWriter.encode(
          this == SET
              ? Request.of("SET", key, "v".repeat(VALUE_BYTES))
              : Request.of(this == GET ? "GET" : "INCR", key));
    }
  }

  private final Lab lab;
  private final Cluster cluster;
  private final HostPort redis;

  private RedisPart(Lab lab) throws Exception {
    this.lab = lab;
    this.cluster = lab.cluster();
    this.redis = HostPort.parse(Peers.redisServers(lab, new ArrayList<>()));
  }

  static void measure(Lab lab, Section section) throws Exception {
    RedisPart part = new RedisPart(lab);
    part.warmUp();
    section.add(part.compare());
    section.add(
        """
        `redis-benchmark` cannot send `WAIT`, so in the next table Redis answers before any replica has
        the write.
        """);
    section.add(part.benchmark());
  }

  private void warmUp() throws Exception {
    Duration time = Duration.ofMillis(lab.sized(WARM_UP_MILLIS));
    RedisLoad.rate(ofRedis(Call.SET), CONNECTIONS.get(0), time);
    cluster.spreadLeaders();
    // The single face goes first, because it has no deadline that a cold server could miss.
    RedisLoad.rate(ofSingleFace(Call.SET), CONNECTIONS.get(0), time);
    double compiling = Double.MAX_VALUE;
    for (int i = 0;
        i < Math.max(1, lab.sized(WARM_UP_ROUNDS_MAX)) && compiling > WARM_COMPILER_SECONDS;
        i++) {
      double before = Linux.compilerSeconds(cluster.servers);
      for (Call call : List.of(Call.SET, Call.GET, Call.INCR)) {
        rateAtLeaders(ofClusterFace(call), lab.sized(CONNECTIONS.get(1)) / 4, time);
      }
      compiling = Linux.compilerSeconds(cluster.servers) - before;
    }
  }

  private Table compare() throws Exception {
    Table table =
        new Table(
            "command",
            "connections",
            "Redis, ops/s",
            "cluster face, ops/s",
            "times Redis",
            "single face, ops/s");
    Duration time = Duration.ofMillis(lab.sized(TURN_MILLIS));
    for (int connections : CONNECTIONS) {
      for (Call call : Call.values()) {
        List<Server> theirs = ofRedis(call);
        List<Server> ours = ofClusterFace(call);
        List<double[]> turns = new ArrayList<>();
        for (int round = 0; round < lab.rounds; round++) {
          turns.add(
              new double[] {
                RedisLoad.rate(theirs, connections, time), rateAtLeaders(ours, connections, time)
              });
        }
        table.row(
            call.title,
            connections,
            Turns.median(turns, turn -> turn[0]),
            Turns.median(turns, turn -> turn[1]),
            Turns.median(turns, turn -> turn[1] / turn[0]),
            RedisLoad.rate(ofSingleFace(call), connections, time));
      }
    }
    return table;
  }

  /** Automatic placement may move a leader during a turn, which is then repeated. */
  private double rateAtLeaders(List<Server> servers, int connections, Duration time)
      throws Exception {
    for (int tries = 1; ; tries++) {
      cluster.spreadLeaders();
      try {
        return RedisLoad.rate(servers, connections, time);
      } catch (RedisLoad.Moved moved) {
        Text.say("A leader has changed: %s", Text.reason(moved));
        if (tries == TRIES_MAX) {
          throw moved;
        }
      }
    }
  }

  private Table benchmark() throws Exception {
    Table table =
        new Table("command", "connections", "Redis, ops/s", "cluster face, ops/s", "times Redis");
    for (int connections : CONNECTIONS) {
      Map<String, Double> theirs = benchmark(redis, connections);
      Map<String, Double> ours = benchmark(cluster.redis(1, true), connections, "--cluster");
      for (String command : List.of("SET", "GET", "INCR")) {
        double their = theirs.getOrDefault(command, Double.NaN);
        double our = ours.getOrDefault(command, Double.NaN);
        table.row(command, connections, their, our, our / their);
      }
    }
    return table;
  }

  /** The rates by command. */
  private Map<String, Double> benchmark(HostPort server, int connections, String... options)
      throws IOException, InterruptedException {
    String line =
        Text.line(
            "%s -h %s -p %d -c %d -n %d -r %d -d %d -t set,get,incr --csv %s",
            BENCHMARK,
            server.host(),
            server.port(),
            connections,
            lab.sized(BENCHMARK_REQUESTS),
            KEYS,
            VALUE_BYTES,
            String.join(" ", options));
    return lab.site()
        .output(line.strip().split(" ", -1))
        .lines()
        .filter(row -> row.matches("\"[A-Z]+\",.*"))
        .map(row -> row.replace("\"", "").split(",", -1))
        .collect(Collectors.toMap(cells -> cells[0], cells -> Double.parseDouble(cells[1])));
  }

  private List<Server> ofRedis(Call call) {
    if (call == Call.GET) {
      return List.of(server(redis, call.keys(), call::request, 1));
    }
    ByteString await = ReplyWriter.encode(Request.of("WAIT", "1", "0"));
    return List.of(server(redis, call.keys(), key -> call.request(key).concat(await), 2));
  }

  private List<Server> ofSingleFace(Call call) {
    return Cluster.NODES.stream()
        .map(node -> server(cluster.redis(node, false), call.keys(), call::request, 1))
        .toList();
  }

  private List<Server> ofClusterFace(Call call) {
    return call.keys().stream()
        .collect(Collectors.groupingBy(cluster.leaders()))
        .entrySet()
        .stream()
        .map(led -> server(cluster.redis(led.getKey(), true), led.getValue(), call::request, 1))
        .toList();
  }

  private static Server server(
      HostPort address, List<String> keys, Function<String, ByteString> request, int replies) {
    return new Server(
        address, keys.stream().map(request).map(ByteString::toByteArray).toList(), replies);
  }
}
