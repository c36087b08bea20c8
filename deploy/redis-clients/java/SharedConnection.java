import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.ScanArgs;
import io.lettuce.core.ScriptOutputType;
import io.lettuce.core.SetArgs;
import io.lettuce.core.api.sync.RedisCommands;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * Twelve callers share one connection of Lettuce with a thirteenth, whose calls are refused. None
 * of theirs may fail.
 */
final class SharedConnection {
  private static final int CALLERS = 12;
  private static final int REFUSED_CALLS = 30;
  private static final String UNLOCK =
      "if redis.call('get', KEYS[1]) == ARGV[1] then return redis.call('del', KEYS[1]) end return 0";

  private final RedisCommands<String, String> redis;
  private final AtomicBoolean isOver = new AtomicBoolean();

  SharedConnection(RedisCommands<String, String> redis) {
    this.redis = redis;
  }

  void run() throws InterruptedException {
    List<Runnable> refused =
        List.of(
            () -> redis.set("", "v"),
            () -> redis.hscan("shared/hash", ScanArgs.Builder.matches("?".repeat(300))),
            () -> redis.eval("return redis.call('set', '', 'v')", ScriptOutputType.STATUS));
    redis.hset("shared/hash", "f", "v");
    List<Thread> callers =
        IntStream.range(0, CALLERS)
            .mapToObj(number -> new Thread(() -> lockAndWrite("shared/lettuce/" + number)))
            .toList();
    callers.forEach(Thread::start);
    for (int call = 0; call < REFUSED_CALLS; call++) {
      JavaClients.expect(true, isRefused(refused.get(call % refused.size())));
    }
    isOver.set(true);
    for (Thread caller : callers) {
      caller.join();
    }
  }

  private void lockAndWrite(String key) {
    String[] lock = {key + "/lock"};
    do {
      JavaClients.expect("OK", redis.set(lock[0], "me", SetArgs.Builder.nx()));
      JavaClients.expect("OK", redis.set(key, "v"));
      JavaClients.expect(1L, redis.del(key));
      JavaClients.expect(1L, redis.eval(UNLOCK, ScriptOutputType.INTEGER, lock, "me"));
    } while (!isOver.get());
  }

  private static boolean isRefused(Runnable call) {
    try {
      call.run();
      return false;
    } catch (RedisCommandExecutionException refusal) {
      return true;
    }
  }
}
