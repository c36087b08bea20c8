import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisException;
import org.redisson.config.Config;

/** Redisson in cluster mode. The script {@code run} explains the arguments and the rules. */
public final class RedissonCluster {
  private static final int KEYS = 16;

  private RedissonCluster() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
      failure.printStackTrace();
      System.exit(1);
    });
    Config config = new Config().setNettyThreads(2).setThreads(2);
    config
        .useClusterServers()
        .addNodeAddress("redis://127.0.0.1:" + arguments[2])
        .setMasterConnectionMinimumIdleSize(1)
        .setSlaveConnectionMinimumIdleSize(1);
    RedissonClient client = Redisson.create(config);
    Path signals = Path.of(arguments[3]);
    Files.createFile(signals.resolve("redisson-cluster.ready"));
    long[] last = new long[KEYS];
    int errors = 0;
    for (boolean isDone = false; !isDone; ) {
      isDone = Files.exists(signals.resolve("stop"));
      for (int i = 0; i < KEYS; i++) {
        Thread.sleep(20);
        try {
          long count = client.getAtomicLong("redisson-cluster-count/" + i).incrementAndGet();
          if (count <= last[i]) {
            throw new AssertionError("redisson-cluster: " + count + " after " + last[i]);
          }
          last[i] = count;
        } catch (RedisException lost) {
          errors++;
          isDone = false;
        }
      }
    }
    System.out.println("redisson-cluster: " + last[0] + " rounds, " + errors + " errors");
    System.exit(0);
  }
}
