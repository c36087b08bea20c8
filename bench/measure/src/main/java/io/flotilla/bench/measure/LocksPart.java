package io.flotilla.bench.measure;

import com.google.common.math.Quantiles;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.coordination.HeldLock;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** How soon the next of many waiters has a lock, counted from the call of its release. */
final class LocksPart {
  private static final String LOCK = "{locks}";
  private static final int WAITERS = 100;

  private final List<FlotillaClient> clients = new ArrayList<>();
  private final Deque<CompletableFuture<HeldLock>> queue = new ArrayDeque<>();
  private int arrivals;

  private LocksPart() {}

  static void measure(Testbed testbed, Section section) throws Exception {
    Servers cluster = testbed.cluster();
    LocksPart part = new LocksPart();
    while (part.clients.size() < 2) {
      part.clients.add(testbed.scope().own(FlotillaClient.connect(cluster.config)));
    }
    Side passes = new Side("passes of a lock", cluster.store().pids(), part::passes);
    List<Turns> all =
        testbed.driver.compare(
            List.of(passes, testbed.driver.side(cluster.store(), Load.PUT_ONE)),
            TurnSchedule.ofLatencies(6, 15));
    part.queue.forEach(lock -> lock.join().close());
    Table table = new Table("waiters", "pass, p50, ms", "times a put's p50");
    table.row(WAITERS, all.get(0).p50Millis(), all.get(0).over(all.get(1), Turn::p50Millis));
    section.add(table);
  }

  private Turn passes(double seconds) throws InterruptedException {
    long turnStart = System.nanoTime();
    List<Double> millis = new ArrayList<>();
    do {
      fillQueue();
      long start = System.nanoTime();
      CompletableFuture<Void> released = queue.remove().join().release();
      queue.element().join();
      millis.add(1e3 * Driver.secondsSince(start));
      released.join();
    } while (Driver.secondsSince(turnStart) < seconds);
    return Turn.of(Double.NaN, Quantiles.median().compute(millis));
  }

  /** Neighbours have different clients. A waiter is in the queue before the next one comes. */
  private void fillQueue() throws InterruptedException {
    while (queue.size() <= WAITERS) {
      queue.add(clients.get(arrivals++ % 2).coordination().lock(LOCK));
      do {
        // The newcomer also needs this time to start its watch.
        Thread.sleep(2);
      } while (clients.get(0).count(Range.prefix(LOCK + "/{lock")).join() < queue.size());
    }
  }
}
