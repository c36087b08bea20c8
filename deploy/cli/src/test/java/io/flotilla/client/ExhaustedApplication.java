package io.flotilla.client;

import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.coordination.HeldLock;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A server whose request threads keep a ledger and hold a lock, while one request after another
 * exhausts the heap. It prints each promise that the client breaks. Its counts need no memory.
 */
final class ExhaustedApplication {
  static final int ROUNDS = 20;

  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final long CALL_NANOS_MAX = TIMEOUT.plusSeconds(3).toNanos();

  /**
   * The collectors stop all threads for seconds before they give up, and longer on a busy machine.
   * No client can end a call or renew a lock meanwhile.
   */
  private static final GarbageCollectorMXBean[] COLLECTORS =
      ManagementFactory.getGarbageCollectorMXBeans().toArray(GarbageCollectorMXBean[]::new);

  /** It outlasts the pauses of one round, and still needs renewals between the restarts. */
  private static final Duration LOCK_TTL = Duration.ofSeconds(30);

  private static final int WRITERS = 4;

  private final FlotillaClient client;
  private final BlockingStore<String, String> store;
  private final AtomicLongArray acknowledged = new AtomicLongArray(WRITERS);
  private final AtomicLongArray unknown = new AtomicLongArray(WRITERS);
  private final AtomicLongArray longestNanos = new AtomicLongArray(WRITERS);
  private volatile boolean isOver;

  private ExhaustedApplication(FlotillaClient client) {
    this.client = client;
    this.store = client.blocking();
  }

  public static void main(String[] endpoints) throws InterruptedException {
    try (FlotillaClient client =
        FlotillaClient.connect(ClientConfig.of(List.of(endpoints)).withDeadline(TIMEOUT))) {
      new ExhaustedApplication(client).run();
    }
  }

  private void run() throws InterruptedException {
    HeldLock lock = store.withDeadline(Duration.ofMinutes(1)).withLockTtl(LOCK_TTL).lock("job");
    List<Thread> writers = new ArrayList<>();
    for (int number = 0; number < WRITERS; number++) {
      int writer = number;
      writers.add(new Thread(() -> write(writer)));
      writers.get(writer).setDaemon(true);
      writers.get(writer).start();
    }
    for (int round = 0; round < ROUNDS; round++) {
      awaitAllWriters();
      exhaustHeap();
    }
    awaitAllWriters();
    isOver = true;
    for (Thread writer : writers) {
      writer.join();
    }
    // This waits until no call is pending, so no interrupted call may have kept its place.
    client.withWindow(1).blocking().get("ledger/0");
    for (int writer = 0; writer < WRITERS; writer++) {
      judge(writer);
    }
    require(lock.isHeld(), "the lock is lost");
    require(store.tryLock("job", Duration.ZERO).isEmpty(), "the lock was given twice");
    System.out.println("survived");
  }

  private void write(int writer) {
    String key = "ledger/" + writer;
    while (!isOver) {
      long startNanos = unpausedNanos();
      unknown.incrementAndGet(writer);
      try {
        add(writer, key);
        acknowledged.incrementAndGet(writer);
        unknown.decrementAndGet(writer);
      } catch (FlotillaException failure) {
        unknown.addAndGet(writer, failure.isRetrySafe() ? -1 : 0);
      } catch (OutOfMemoryError ofAnotherRequest) {
        // A web server answers such a request with an error, and takes the next.
      }
      longestNanos.set(writer, Math.max(longestNanos.get(writer), unpausedNanos() - startNanos));
    }
  }

  /** A clock that stands still while the collectors stop all threads. */
  private static long unpausedNanos() {
    long nanos = System.nanoTime();
    for (GarbageCollectorMXBean collector : COLLECTORS) {
      nanos -= collector.getCollectionTime() * 1_000_000;
    }
    return nanos;
  }

  private void add(int writer, String key) {
    if (writer % 2 == 0) {
      store.increment(key, 1);
    } else {
      store.runAtomically(
          tx -> tx.put(key, Long.toString(Long.parseLong(tx.get(key).orElse("0")) + 1)));
    }
  }

  private void awaitAllWriters() throws InterruptedException {
    for (int writer = 0; writer < WRITERS; writer++) {
      long before = acknowledged.get(writer);
      long endNanos = System.nanoTime() + Duration.ofSeconds(30).toNanos();
      while (acknowledged.get(writer) < before + 20) {
        if (System.nanoTime() - endNanos > 0) {
          throw new AssertionError("writer " + writer + " gets no further");
        }
        Thread.sleep(100);
      }
    }
  }

  /** The heap stays full for a moment, so that the client's threads meet the error too. */
  private static void exhaustHeap() throws InterruptedException {
    List<byte[]> rows = new LinkedList<>();
    for (int bytes = 1024; bytes > 0; bytes /= 32) {
      try {
        while (true) {
          rows.add(new byte[bytes]);
        }
      } catch (OutOfMemoryError expected) {
        pause();
      }
    }
    rows.clear();
  }

  private static void pause() throws InterruptedException {
    try {
      Thread.sleep(20);
    } catch (OutOfMemoryError ofTheSleep) {
      // Java 25 allocates an event for a sleep.
    }
  }

  private void judge(int writer) {
    long sum = Long.parseLong(store.get("ledger/" + writer).orElseThrow());
    long least = acknowledged.get(writer);
    require(
        sum >= least && sum <= least + unknown.get(writer),
        "writer " + writer + " has " + sum + " for " + least + " acknowledged writes");
    require(
        longestNanos.get(writer) <= CALL_NANOS_MAX,
        "a call of writer " + writer + " took " + Duration.ofNanos(longestNanos.get(writer)));
  }

  private static void require(boolean promise, String breach) {
    if (!promise) {
      System.out.println(breach);
    }
  }
}
