package io.flotilla.bench.simulation.workload;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.bench.simulation.workload.RedisSteps.Step;
import io.flotilla.client.FlotillaClient;
import io.flotilla.shardkv.redis.Failures;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.sim.Simulation;
import io.flotilla.sim.history.OpStatus;
import io.flotilla.sim.history.serial.Effect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Clients of the Redis port, at any node. They send pipelines and transactions on a few keys, which
 * a client of the library writes too, and they scan keys that always exist.
 */
public final class RedisWorkload {
  private static final long MILLI = 1_000_000L;
  private static final int CALLERS = 6;
  private static final int SCANNED_KEYS = 40;
  private static final String SCANNED_PREFIX = "redis-scanned";
  private static final int PIPELINE_STEPS_MAX = 8;

  /** Callers start together at this interval, so that their commands conflict. */
  private static final long BEAT_NANOS = 200 * MILLI;

  /** A caller gives a silent connection up after this time. */
  private static final long TIMEOUT_NANOS = 2_000 * MILLI;

  private static final int CALM_BEATS = 5;
  private static final long CALM_NANOS_MAX = 60_000 * MILLI;

  private final SimCluster cluster;
  private final Simulation simulation;
  private final RandomGenerator random;
  private final RedisSteps steps;
  private final RedisHistory history;
  private final FlotillaClient library;
  private final Map<String, Long> reached = new TreeMap<>();
  private long endNanos;
  private int busy;

  public RedisWorkload(SimCluster cluster, RandomGenerator random) {
    this.cluster = cluster;
    this.simulation = cluster.simulation();
    this.random = random;
    this.steps = new RedisSteps(random);
    this.history = new RedisHistory(simulation);
    this.library = cluster.client("redis-library", Duration.ofSeconds(4));
    Stream.of("redis watch aborts", "redis watch of a passing key", "redis scan")
        .forEach(situation -> reached.put(situation, 0L));
  }

  /** Writes the keys that must exist from the start. */
  public CompletableFuture<?> prepare() {
    Map<ByteString, ByteString> rows = new LinkedHashMap<>();
    Stream.concat(
            Stream.of(RedisSteps.PLACES.get(0)),
            IntStream.range(0, SCANNED_KEYS).mapToObj(number -> SCANNED_PREFIX + number))
        .forEach(key -> rows.put(ByteString.copyFromUtf8(key), ByteString.EMPTY));
    return library.putAll(rows);
  }

  /** Starts commands for {@code nanos}. */
  public void start(long nanos, int callersMax) {
    endNanos = simulation.now() + nanos;
    for (int number = 1; number <= Math.min(CALLERS, callersMax); number++) {
      new Caller("redis" + number, TIMEOUT_NANOS).rest();
    }
  }

  /**
   * On a healthy cluster at the latest feature level: lets the callers meet a few more times, reads
   * all keys, and judges the history.
   */
  public void finish(int callersMax) {
    await(() -> busy == 0);
    start(CALM_BEATS * BEAT_NANOS, callersMax);
    await(() -> busy == 0);
    // A call that begins at the very end of another counts as concurrent with it.
    simulation.runFor(MILLI);
    List<Step> last =
        List.of(
            steps.read("MGET", RedisSteps.LISTS),
            new Step(
                List.of(Request.of("INCRBY", RedisSteps.COUNTER, "0")),
                RedisSteps.NOTHING,
                reply -> Optional.empty()),
            steps.findToken(),
            steps.compareTwins());
    List<Reply> replies = new ArrayList<>();
    new Caller("redis-last", CALM_NANOS_MAX).send(last, replies::addAll);
    await(() -> !replies.isEmpty());
    Check.that(areAnswers(replies), "liveness: the Redis port answers %s", replies);
    history.judge(
        RedisSteps.reads(RedisSteps.LISTS, replies.get(0)),
        steps.counts(),
        ((Reply.Int) replies.get(1)).value());
    reached.put("redis command on lists", history.count(OpStatus.OK));
    reached.put("redis outcome unknown", history.count(OpStatus.UNKNOWN));
  }

  /** How often each situation has occurred. */
  public Map<String, Long> reached() {
    return reached;
  }

  private void await(BooleanSupplier condition) {
    Check.that(simulation.runUntil(condition, CALM_NANOS_MAX), "liveness: a Redis client hangs");
  }

  private static boolean areAnswers(List<Reply> replies) {
    return replies.stream().noneMatch(Reply.Failure.class::isInstance);
  }

  private final class Caller {
    private final String name;
    private final long timeoutNanos;
    private final Set<ByteString> scanned = new TreeSet<>(KeyOrder.UNSIGNED);
    private String cursor = "0";
    private RedisLink link;

    Caller(String name, long timeoutNanos) {
      this.timeoutNanos = timeoutNanos;
      this.name = name;
      this.link = connect();
    }

    private RedisLink connect() {
      return new RedisLink(simulation, name, 1 + random.nextInt(cluster.nodes().size()));
    }

    void rest() {
      long pause = BEAT_NANOS - simulation.now() % BEAT_NANOS;
      if (simulation.now() + pause < endNanos) {
        busy++;
        simulation.at(pause, "redis clients meet", this::act);
      }
    }

    private void done() {
      busy--;
      rest();
    }

    private void act() {
      if (link.isClosed() || random.nextInt(6) == 0) {
        link.close();
        link = connect();
      }
      switch (random.nextInt(12)) {
        case 0, 1 -> checkAndSet(true);
        case 2 -> checkAndSet(false);
        case 3 -> watchPassingKey();
        case 4, 5 -> scan(random.nextInt(1, 16));
        case 6 -> appendByLibrary();
        default -> {
          String hot = steps.lists(1).get(0);
          int count = random.nextInt(PIPELINE_STEPS_MAX) + 1;
          send(Stream.generate(() -> steps.any(hot)).limit(count).toList(), replies -> done());
        }
      }
    }

    void send(List<Step> pipeline, Consumer<List<Reply>> then) {
      long begin = simulation.now();
      ask(
          pipeline.stream().flatMap(step -> step.requests().stream()).toList(),
          replies -> {
            history.add(name, begin, pipeline, replies);
            then.accept(replies);
          });
    }

    private void ask(List<Request> requests, Consumer<List<Reply>> then) {
      RedisLink used = link;
      List<Reply> answered = new ArrayList<>();
      used.send(
          requests,
          replies -> {
            answered.addAll(replies);
            then.accept(replies);
          });
      simulation.at(
          timeoutNanos,
          "redis timeout",
          () -> {
            if (answered.isEmpty()) {
              used.close();
            }
          });
    }

    /** With WATCH, it reads two lists and extends one, which invites write skew. */
    private void checkAndSet(boolean isWatched) {
      List<String> keys = steps.lists(isWatched ? 2 : 1);
      ask(
          List.of(
              isWatched ? RedisSteps.request("WATCH", keys) : Request.of("PING"),
              RedisSteps.request("MGET", keys)),
          read -> {
            if (!areAnswers(read)) {
              ask(List.of(Request.of("UNWATCH")), any -> done());
              return;
            }
            send(
                List.of(steps.extend(RedisSteps.reads(keys, read.get(1)), isWatched)),
                replies -> {
                  reached.merge(
                      "redis watch aborts", replies.contains(Reply.NIL_ARRAY) ? 1L : 0, Long::sum);
                  done();
                });
          });
    }

    /** A key that was absent comes and goes before EXEC. */
    private void watchPassingKey() {
      String key = "redis-passing" + random.nextInt(4);
      ask(
          List.of(
              Request.of("WATCH", key),
              Request.of("SET", key, name),
              Request.of("DEL", key),
              Request.of("MULTI"),
              Request.of("EXEC")),
          replies -> {
            if (areAnswers(replies)) {
              Check.that(replies.contains(Reply.NIL_ARRAY), "redis: WATCH has missed %s", key);
              reached.merge("redis watch of a passing key", 1L, Long::sum);
            }
            done();
          });
    }

    /** A scan goes on at any later beat, and so on any node. */
    private void scan(int pages) {
      String count = Integer.toString(1 << random.nextInt(4));
      ask(
          List.of(Request.of("SCAN", cursor, "MATCH", SCANNED_PREFIX + "*", "COUNT", count)),
          replies -> {
            if (areAnswers(replies)) {
              takePage(RedisSteps.items(replies.get(0)));
            }
            if (areAnswers(replies) && pages > 1) {
              scan(pages - 1);
            } else {
              done();
            }
          });
    }

    private void takePage(List<Reply> page) {
      cursor = RedisSteps.bytes(page.get(0)).orElseThrow().toStringUtf8();
      RedisSteps.items(page.get(1))
          .forEach(key -> scanned.add(RedisSteps.bytes(key).orElseThrow()));
      if (cursor.equals("0")) {
        Check.that(
            scanned.size() == SCANNED_KEYS, "redis: SCAN has found only %d keys", scanned.size());
        scanned.clear();
        reached.merge("redis scan", 1L, Long::sum);
      }
    }

    private void appendByLibrary() {
      long begin = simulation.now();
      Effect effect = steps.appends(steps.lists(1));
      Effect.Append append = effect.appends().get(0);
      var unused =
          library
              .append(ByteString.copyFromUtf8(append.key()), ListKeys.encode(append.element()))
              .handle((none, failure) -> failure == null ? Reply.OK : Failures.of(failure))
              .thenAccept(
                  reply -> {
                    history.add(name, begin, RedisHistory.statusOf(reply), effect);
                    simulation.at(0, "call ends", this::done);
                  });
    }
  }
}
