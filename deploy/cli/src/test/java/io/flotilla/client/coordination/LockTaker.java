package io.flotilla.client.coordination;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.blocking.BlockingStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * An application whose threads append their tokens to a key, with nothing but a lock between the
 * read and the write. Arguments: the endpoint, its own name, and that of the application to wait
 * for.
 */
final class LockTaker {
  static final int THREADS = 6;
  static final int TURNS = 20;

  private LockTaker() {}

  public static void main(String[] arguments) throws InterruptedException {
    try (FlotillaClient client = FlotillaClient.connect(arguments[0])) {
      BlockingStore<String, String> store = client.blocking().withDeadline(Duration.ofMinutes(1));
      store.put(arguments[1], "has started");
      while (!store.exists(arguments[2])) {
        Thread.sleep(20);
      }
      List<CompletableFuture<Void>> threads = new ArrayList<>();
      for (int i = 0; i < THREADS; i++) {
        Duration wait = i % 2 == 0 ? Duration.ofHours(1) : Duration.ofMillis(10L * (i - 1));
        threads.add(
            CompletableFuture.runAsync(
                () -> takeTurns(store, arguments[1], wait), task -> new Thread(task).start()));
      }
      threads.forEach(CompletableFuture::join);
    }
  }

  private static void takeTurns(BlockingStore<String, String> store, String name, Duration wait) {
    for (int turn = 0; turn < TURNS; turn++) {
      Optional<HeldLock> tried = store.tryLock("job", wait);
      try (HeldLock lock = tried.orElseGet(() -> store.lock("job"))) {
        store.put("turns", store.get("turns").orElse("") + lock.token() + " " + name + "\n");
      }
    }
  }
}
