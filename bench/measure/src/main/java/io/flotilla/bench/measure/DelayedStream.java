package io.flotilla.bench.measure;

import com.google.common.util.concurrent.Uninterruptibles;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;

/** One direction of a long link: each byte arrives a fixed time after it was sent. One thread. */
final class DelayedStream implements AutoCloseable {
  /** The sender waits above this, as it would for the window of TCP. */
  private static final int IN_FLIGHT_BYTES_MAX = 16 << 20;

  private final OutputStream sink;
  private final long delayNanos;
  private final ExecutorService arrivals = Executors.newSingleThreadExecutor();
  private final Semaphore window = new Semaphore(IN_FLIGHT_BYTES_MAX);
  private volatile boolean isBroken;

  DelayedStream(OutputStream sink, Duration delay) {
    this.sink = sink;
    this.delayNanos = delay.toNanos();
  }

  void write(byte[] buffer, int length) throws IOException {
    if (isBroken) {
      throw new IOException("the receiver has gone");
    }
    window.acquireUninterruptibly(length);
    byte[] bytes = Arrays.copyOf(buffer, length);
    long dueNanos = System.nanoTime() + delayNanos;
    arrivals.execute(() -> deliver(bytes, dueNanos));
  }

  /** Returns when the bytes in flight have arrived. */
  @Override
  public void close() {
    arrivals.shutdown();
    Uninterruptibles.awaitTerminationUninterruptibly(arrivals);
  }

  private void deliver(byte[] bytes, long dueNanos) {
    try {
      while (dueNanos - System.nanoTime() > 0) {
        LockSupport.parkNanos(dueNanos - System.nanoTime());
      }
      sink.write(bytes);
    } catch (IOException closed) {
      isBroken = true;
    } finally {
      window.release(bytes.length);
    }
  }
}
