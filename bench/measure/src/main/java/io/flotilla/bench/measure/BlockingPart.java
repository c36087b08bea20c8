package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/** The rate of threads that each wait for one call, beside as many calls with futures. */
final class BlockingPart {
  private static final int CALLERS = 64;
  private static final String THREAD = "blocking-caller";

  private BlockingPart() {}

  /**
   * Hands the first call of each slot of a load to a thread. The slot goes on in the thread that
   * ends a call, so that thread makes all further ones.
   */
  private record Threads(Target client, ExecutorService pool) implements Target {
    @Override
    public CompletableFuture<Optional<ByteString>> get(ByteString key) {
      return blocking(() -> client.get(key).join());
    }

    @Override
    public CompletableFuture<Void> put(ByteString key, ByteString value) {
      return blocking(() -> client.put(key, value).join());
    }

    private <T> CompletableFuture<T> blocking(Supplier<T> call) {
      boolean isCaller = Thread.currentThread().getName().equals(THREAD);
      return CompletableFuture.supplyAsync(call, isCaller ? Runnable::run : pool);
    }
  }

  static void measure(Testbed testbed, Section section) throws Exception {
    Store futures = testbed.cluster().store();
    ExecutorService pool = Executors.newFixedThreadPool(CALLERS, task -> new Thread(task, THREAD));
    testbed.scope().own((AutoCloseable) pool::shutdownNow);
    Store threads = futures.through("threads", new Threads(futures.client(), pool));
    Table table = new Table("call", "threads, a second", "times the rate with futures");
    for (Workload workload : List.of(Workload.PUT, Workload.GET)) {
      List<Turns> all =
          testbed.driver.compare(
              List.of(threads, futures),
              Load.of(workload, CALLERS),
              TurnSchedule.ofRates(3, 0.3, 12));
      table.row(workload.word(), all.get(0).rate(), all.get(0).over(all.get(1)));
    }
    section.add(table);
  }
}
