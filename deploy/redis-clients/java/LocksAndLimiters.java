import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Predicate;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.redisson.Redisson;
import org.redisson.api.RBucket;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;

/** The Java libraries for locks and limiters, as the clients of one node. */
final class LocksAndLimiters {
  /** No lock expires and no bucket refills during a run. */
  private static final Duration LIFETIME = Duration.ofMinutes(10);

  private final String url;
  private final LettuceConnectionFactory connections;
  private final RedissonClient redisson;

  private LocksAndLimiters(int port) {
    url = "redis://" + JavaClients.HOST + ":" + port;
    connections = new LettuceConnectionFactory(JavaClients.HOST, port);
    connections.start();
    Config config = new Config();
    config.useSingleServer().setAddress(url).setTimeout(JavaClients.TIMEOUT_MILLIS);
    redisson = Redisson.create(config);
  }

  /** One thread for each library, which the caller starts. */
  static List<Thread> contests(int firstPort, int secondPort, Path stop) {
    LocksAndLimiters one = new LocksAndLimiters(firstPort);
    LocksAndLimiters two = new LocksAndLimiters(secondPort);
    return List.of(
        new Contest("RedisLockRegistry", stop).forLocks(List.of(one.registry(), two.registry())),
        new Contest("ShedLock", stop).forLocks(List.of(one.shedLock(), two.shedLock())),
        new Contest("Redisson's bucket", stop).forLocks(List.of(one.bucket(), two.bucket())),
        new Contest("Redisson's lock", stop)
            .forLocks(List.of(one.lock(), two.lock()), List.of(one.awaited(), two.awaited())),
        new Contest("Bucket4j", stop).forLimiters(List.of(one.bucket4j(), two.bucket4j())));
  }

  private Contest.Locks registry() {
    var registry = new RedisLockRegistry(connections, "registry", LIFETIME.toMillis());
    return key -> {
      Lock lock = registry.obtain(key);
      return lock.tryLock() ? Optional.of(lock::unlock) : Optional.empty();
    };
  }

  private Contest.Locks shedLock() {
    RedisLockProvider provider = new RedisLockProvider(connections);
    return key ->
        provider
            .lock(new LockConfiguration(Instant.now(), key, LIFETIME, Duration.ZERO))
            .map(lock -> lock::unlock);
  }

  /** A bucket is one value. Using it as a lock tests its conditional writes. */
  private Contest.Locks bucket() {
    RBucket<String> value = redisson.getBucket("redisson/value");
    value.set("old");
    JavaClients.expect(true, value.compareAndSet("old", "new"));
    JavaClients.expect("new", value.get());
    return key -> {
      RBucket<String> bucket = redisson.getBucket("redisson/" + key);
      Runnable release = () -> JavaClients.expect(true, bucket.compareAndSet(url, null));
      return bucket.setIfAbsent(url) ? Optional.of(release) : Optional.empty();
    };
  }

  private Contest.Locks lock() {
    return key -> {
      Lock lock = redisson.getLock("redisson-lock/" + key);
      return lock.tryLock() ? Optional.of(lock::unlock) : Optional.empty();
    };
  }

  /** Without a message, a waiter would look again only when the holder's lease ends. */
  private Contest.Locks awaited() {
    return key -> {
      RLock lock = redisson.getLock("redisson-lock/" + key);
      lock.lock(LIFETIME.toSeconds(), TimeUnit.SECONDS);
      return Optional.of(lock::unlock);
    };
  }

  private Predicate<String> bucket4j() {
    var buckets = Bucket4jLettuce.casBasedBuilder(RedisClient.create(url)).build();
    BucketConfiguration configuration =
        BucketConfiguration.builder()
            .addLimit(limit -> limit.capacity(Contest.LIMIT).refillIntervally(1, LIFETIME))
            .build();
    return key ->
        buckets
            .getProxy(("bucket4j/" + key).getBytes(StandardCharsets.UTF_8), () -> configuration)
            .tryConsume(1);
  }
}
