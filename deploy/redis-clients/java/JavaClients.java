import io.lettuce.core.RedisClient;
import io.lettuce.core.SetArgs;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.springframework.boot.data.redis.health.DataRedisHealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cache.Cache;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.cache.RedisCacheWriter;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.Transaction;
import redis.clients.jedis.params.SetParams;

/** The Java libraries. The script {@code run} explains the arguments and the rules. */
public final class JavaClients {
  static final String HOST = "127.0.0.1";
  static final int TIMEOUT_MILLIS = 30_000;

  private static final int KEYS = 16;

  /** Without a refresh of its topology, Lettuce waits for a dead node to come back. */
  private static final ClusterClientOptions REFRESHING =
      ClusterClientOptions.builder()
          .topologyRefreshOptions(
              ClusterTopologyRefreshOptions.builder()
                  .enablePeriodicRefresh(Duration.ofSeconds(1))
                  .build())
          .build();

  private static final List<Thread> THREADS = new ArrayList<>();
  private static Path signals;

  private JavaClients() {}

  public static void main(String[] arguments) throws Exception {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    int single = Integer.parseInt(arguments[0]);
    int second = Integer.parseInt(arguments[1]);
    int cluster = Integer.parseInt(arguments[2]);
    signals = Path.of(arguments[3]);
    jedis(single, cluster);
    lettuce(single, cluster);
    spring("spring", new RedisStandaloneConfiguration(HOST, single));
    spring("spring-cluster", new RedisClusterConfiguration(List.of(HOST + ":" + cluster)));
    System.out.println("works: Spring's cache");
    System.out.println("works: Spring Boot's health check");
    THREADS.addAll(LocksAndLimiters.contests(single, second, signals.resolve("stop")));
    THREADS.add(Sessions.visits(single, second, signals.resolve("stop")));
    THREADS.forEach(Thread::start);
    Files.createFile(signals.resolve("java.ready"));
    for (Thread thread : THREADS) {
      thread.join();
    }
    System.exit(0);
  }

  private static void jedis(int single, int cluster) {
    Jedis one = new Jedis(HOST, single, TIMEOUT_MILLIS);
    expect("OK", one.set("jedis/lock", "me", SetParams.setParams().nx().ex(600)));
    one.watch("jedis/lock");
    Transaction move = one.multi();
    move.decrBy("jedis/from", 5);
    move.incrBy("jedis/to", 5);
    expect(List.of(-5L, 5L), move.exec());
    count("jedis", one::incr);

    JedisCluster many = new JedisCluster(Set.of(new HostAndPort(HOST, cluster)));
    expect("5", many.get("jedis/to"));
    count("jedis-cluster", many::incr);
  }

  private static void lettuce(int single, int cluster) throws InterruptedException {
    var one = RedisClient.create("redis://" + HOST + ":" + single).connect().sync();
    expect("OK", one.set("lettuce/a", "1", SetArgs.Builder.ex(600)));
    expect("OK", one.rename("lettuce/a", "lettuce/b"));
    expect(true, one.ttl("lettuce/b") > 0);
    new SharedConnection(one).run();
    count("lettuce", one::incr);

    RedisClusterClient client = RedisClusterClient.create("redis://" + HOST + ":" + cluster);
    client.setOptions(REFRESHING);
    var many = client.connect().sync();
    expect(List.of("lettuce/b"), many.keys("lettuce/*"));
    count("lettuce-cluster", many::incr);
  }

  private static void spring(String name, RedisConfiguration server) {
    LettuceConnectionFactory connections =
        new LettuceConnectionFactory(
            server, LettuceClientConfiguration.builder().clientOptions(REFRESHING).build());
    connections.start();
    expect(Status.UP, new DataRedisHealthIndicator(connections).health().getStatus());
    // By default a put does not wait for its reply, so the next get could overtake it.
    RedisCacheWriter writer =
        RedisCacheWriter.create(connections, options -> options.immediateWrites());
    Cache cache =
        RedisCacheManager.builder(writer)
            .cacheDefaults(
                RedisCacheConfiguration.defaultCacheConfig().entryTtl(Duration.ofMinutes(10)))
            .build()
            .getCache(name);
    expect("loaded", cache.get("a", () -> "loaded"));
    expect("loaded", cache.putIfAbsent("a", "other").get());
    cache.invalidate();
    expect(null, cache.get("a"));
    count(
        name,
        key -> {
          long next = cache.get(key, () -> 0L) + 1;
          cache.put(key, next);
          return next;
        });
  }

  private static void count(String name, ToLongFunction<String> increment) {
    THREADS.add(new Thread(() -> countUntilStopped(name, increment)));
  }

  private static void countUntilStopped(String name, ToLongFunction<String> increment) {
    boolean isCluster = name.endsWith("-cluster");
    long[] last = new long[KEYS];
    int errors = 0;
    boolean isDone = false;
    while (!isDone) {
      isDone = Files.exists(signals.resolve("stop"));
      for (int i = 0; i < KEYS; i++) {
        long value;
        try {
          Thread.sleep(20);
          value = increment.applyAsLong(name + "-count/" + i);
        } catch (InterruptedException | RuntimeException failure) {
          if (!isCluster) {
            throw new AssertionError(name + " got an error", failure);
          }
          errors++;
          isDone = false;
          continue;
        }
        if (isCluster ? value <= last[i] : value != last[i] + 1) {
          throw new AssertionError(name + " counted " + value + " after " + last[i]);
        }
        last[i] = value;
      }
    }
    System.out.println(name + ": " + last[0] + " rounds, " + errors + " errors");
  }

  static void expect(Object wanted, Object found) {
    if (!Objects.equals(wanted, found)) {
      throw new AssertionError("expected " + wanted + ", but found " + found);
    }
  }
}
