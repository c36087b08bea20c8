package io.flotilla.bench.measure;

import com.google.common.math.Quantiles;
import io.flotilla.bench.load.Workload;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.coordination.HeldLock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** How soon the next of many waiters has a lock, counted from the call of its release. */
final class LocksPart {
  private static final String LOCK = "{locks}";
  private static final int WAITERS = 100;
  private static final int WARM_UP_PASSES = 3_000;
  private static final int PASSES = 500;

  private LocksPart() {}

  static void measure(Lab lab, Section section) throws Exception {
    Cluster cluster = lab.cluster();
    lab.driver.warm(cluster.store, List.of(Load.of(Workload.PUT, 8)));
    List<FlotillaClient> clients =
        List.of(cluster.client, lab.site().own(FlotillaClient.connect(cluster.config)));
    List<CompletableFuture<HeldLock>> queue = new ArrayList<>();
    List<Long> passes = new ArrayList<>();
    List<Long> puts = new ArrayList<>();
    int total = lab.isSmoke ? WAITERS : WARM_UP_PASSES + PASSES;
    while (passes.size() < total) {
      // Neighbours have different clients. A waiter is in the queue before the next one comes.
      while (queue.size() <= WAITERS) {
        queue.add(clients.get((passes.size() + queue.size()) % 2).coordination().lock(LOCK));
        awaitKeys(cluster.client, queue.size());
      }
      long start = System.nanoTime();
      cluster.client.put("put" + LOCK, "").join();
      long put = System.nanoTime();
      CompletableFuture<Void> released = queue.remove(0).join().release();
      queue.get(0).join();
      passes.add(System.nanoTime() - put);
      puts.add(put - start);
      released.join();
    }
    queue.forEach(lock -> lock.join().close());
    Table table = new Table("waiters", "pass, p50, ms", "put, p50, ms", "times a put's p50");
    table.row(WAITERS, millis(passes), millis(puts), millis(passes) / millis(puts));
    section.add(table);
  }

  private static void awaitKeys(FlotillaClient client, int keys) throws InterruptedException {
    do {
      // The newcomer also needs this time to start its watch.
      Thread.sleep(2);
    } while (client.count(Range.prefix(LOCK + "/{lock")).join() < keys);
  }

  private static double millis(List<Long> nanos) {
    List<Long> warm = nanos.subList(Math.max(0, nanos.size() - PASSES), nanos.size());
    return Quantiles.median().compute(warm) / 1e6;
  }
}
