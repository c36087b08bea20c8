package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.HostPort;
import io.flotilla.bench.measure.RedisLoad.Result;
import io.flotilla.bench.measure.RedisLoad.Server;
import io.flotilla.shardkv.redis.resp.ReplyWriter;
import io.flotilla.shardkv.redis.resp.Request;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The Redis port beside a Redis that syncs each write and waits for one of its two replicas. */
final class RedisPart {
  static final String BENCHMARK = "redis-benchmark";

  private static final List<Integer> CONNECTIONS = List.of(50, 1_000);
  private static final int TURN_MILLIS = 1_000;
  private static final int TRIES_MAX = 3;
  private static final int WARM_UP_MILLIS = 2_000;
  private static final int WARM_UP_ROUNDS_MAX = 7;
  private static final double WARM_COMPILER_SECONDS = 0.6;
  private static final int BENCHMARK_REQUESTS = 50_000;
  private static final int MSET_WARM_UP_MILLIS = 8_000;
  private static final int MSET_TURN_MILLIS = 2_000;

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
    part.warmUp(List.of(RedisCall.SET, RedisCall.GET, RedisCall.INCR));
    section.add(
        part.compare(
            List.of(RedisCall.SET, RedisCall.GET, RedisCall.INCR, RedisCall.HOT), CONNECTIONS));
    section.add(
        """
        `redis-benchmark` cannot send `WAIT`, so in the next table Redis answers before any replica has
        the write.
        """);
    section.add(part.benchmark());

    List<RedisCall> limiters = List.of(RedisCall.LIMITER, RedisCall.HOT_LIMITER);
    part.loadLimiter();
    part.warmUp(limiters);
    section.add(
        """
        A limiter's script counts a call, gives a new counter its deadline, and reads the time that is
        left. It is sent as `EVALSHA`, and to Redis again with `WAIT 1`.
        """);
    section.add(part.compare(limiters, CONNECTIONS.subList(0, 1)));
    section.add(
        """
        In the last table, one connection sends `SET`, first alone and then beside a second one. That one
        sends `MSET`s of 1,000 other keys to the same node, without a pause.
        """);
    section.add(part.besideMsets());
  }

  private void loadLimiter() throws IOException {
    List<byte[]> load =
        List.of(ReplyWriter.encode(Request.of("SCRIPT", "LOAD", RedisCall.SCRIPT)).toByteArray());
    List<Server> servers = new ArrayList<>(List.of(new Server(redis, load, 1)));
    Cluster.NODES.forEach(node -> servers.add(new Server(cluster.redis(node, false), load, 1)));
    RedisLoad.rate(servers, servers.size(), Duration.ZERO);
  }

  private void warmUp(List<RedisCall> calls) throws Exception {
    Duration time = Duration.ofMillis(lab.sized(WARM_UP_MILLIS));
    RedisLoad.rate(ofRedis(calls.get(0)), CONNECTIONS.get(0), time);
    cluster.spreadLeaders();
    // Standalone mode goes first, because it has no deadline that a cold server could miss.
    RedisLoad.rate(ofStandalone(calls.get(0)), CONNECTIONS.get(0), time);
    double compiling = Double.MAX_VALUE;
    for (int i = 0;
        i < Math.max(1, lab.sized(WARM_UP_ROUNDS_MAX)) && compiling > WARM_COMPILER_SECONDS;
        i++) {
      double before = Linux.compilerSeconds(cluster.servers);
      for (RedisCall call : calls) {
        rateAtLeaders(ofClusterMode(call), lab.sized(CONNECTIONS.get(1)) / 4, time);
      }
      compiling = Linux.compilerSeconds(cluster.servers) - before;
    }
  }

  private Table compare(List<RedisCall> calls, List<Integer> connectionCounts) throws Exception {
    Table table =
        new Table(
            "command",
            "connections",
            "Redis, ops/s",
            "cluster mode, ops/s",
            "times Redis",
            "standalone, ops/s");
    Duration time = Duration.ofMillis(lab.sized(TURN_MILLIS));
    for (int connections : connectionCounts) {
      for (RedisCall call : calls) {
        List<Server> theirs = ofRedis(call);
        List<Server> ours = ofClusterMode(call);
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
            Sample.of(turns, turn -> turn[1]).over(Sample.of(turns, turn -> turn[0])),
            RedisLoad.rate(ofStandalone(call), connections, time));
      }
    }
    return table;
  }

  private Table besideMsets() throws Exception {
    Table table =
        new Table(
            "store",
            "SET alone, ops/s",
            "longest, ms",
            "SET beside MSET, ops/s",
            "longest, ms",
            "MSET, ops/s");
    besideMsets(table, "Redis", ofRedis(RedisCall.SET), ofRedis(RedisCall.MSET));
    besideMsets(table, "standalone", ofStandalone(RedisCall.SET), ofStandalone(RedisCall.MSET));
    return table;
  }

  private void besideMsets(Table table, String store, List<Server> sets, List<Server> msets)
      throws Exception {
    record Turn(Result alone, Result beside, double msetRate) {}
    Duration time = Duration.ofMillis(lab.sized(MSET_TURN_MILLIS));
    RedisLoad.rate(msets, 1, Duration.ofMillis(lab.sized(MSET_WARM_UP_MILLIS)));
    List<Turn> turns = new ArrayList<>();
    for (int round = 0; round < lab.rounds; round++) {
      Result alone = RedisLoad.measure(sets, 1, time);
      FutureTask<Double> large = new FutureTask<>(() -> RedisLoad.rate(msets, 1, time));
      new Thread(large, "mset").start();
      turns.add(new Turn(alone, RedisLoad.measure(sets, 1, time), large.get()));
    }
    table.row(
        store,
        Turns.median(turns, turn -> turn.alone.rate()),
        turns.stream().mapToDouble(turn -> turn.alone.longestMillis()).max().orElseThrow(),
        Turns.median(turns, turn -> turn.beside.rate()),
        turns.stream().mapToDouble(turn -> turn.beside.longestMillis()).max().orElseThrow(),
        Turns.median(turns, Turn::msetRate));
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
        new Table("command", "connections", "Redis, ops/s", "cluster mode, ops/s", "times Redis");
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
            RedisCall.KEYS,
            RedisCall.VALUE_BYTES,
            String.join(" ", options));
    return lab.site()
        .output(line.strip().split(" ", -1))
        .lines()
        .filter(row -> row.matches("\"[A-Z]+\",.*"))
        .map(row -> row.replace("\"", "").split(",", -1))
        .collect(Collectors.toMap(cells -> cells[0], cells -> Double.parseDouble(cells[1])));
  }

  private List<Server> ofRedis(RedisCall call) {
    if (call == RedisCall.GET) {
      return List.of(server(redis, call.keys(), call::request, 1));
    }
    ByteString await = ReplyWriter.encode(Request.of("WAIT", "1", "0"));
    return List.of(server(redis, call.keys(), key -> call.request(key).concat(await), 2));
  }

  private List<Server> ofStandalone(RedisCall call) {
    return Cluster.NODES.stream()
        .map(node -> server(cluster.redis(node, false), call.keys(), call::request, 1))
        .toList();
  }

  private List<Server> ofClusterMode(RedisCall call) {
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
