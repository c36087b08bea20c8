package io.flotilla.bench.drill.history;

import io.flotilla.base.runtime.EventLoop;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;

/**
 * Starts requests at a fixed rate, each on a client that is free. Owned by the load's loop.
 *
 * <p>Clients that wait for their responses send nothing while the cluster hangs, so a hang of
 * seconds makes only a few slow requests (coordinated omission). Here every start is fixed in
 * advance. Those that find no free client are sent late, with the time at which they were due. They
 * are only counted meanwhile, so a backlog needs no memory.
 *
 * @param <C> a client
 */
final class OpenLoop<C> {
  private static final long NANOS_A_SECOND = TimeUnit.SECONDS.toNanos(1);

  private final EventLoop loop;
  private final int rate;
  private final ObjLongConsumer<C> start;
  private final long warmNanos;
  private final ArrayDeque<C> idle = new ArrayDeque<>();
  private long startNanos;
  private long sent;
  private long latestNanos;
  private boolean isArmed;

  /**
   * @param start gets a client, and the time at which its request was due
   */
  OpenLoop(EventLoop loop, int rate, ObjLongConsumer<C> start) {
    this.loop = loop;
    this.rate = rate;
    this.start = start;
    this.startNanos = loop.nanoTime();
    this.warmNanos = startNanos + RecordedLoad.WARM_UP.toNanos();
  }

  /** This client is free. */
  void offer(C client) {
    idle.add(client);
    dispatch();
  }

  /** Takes back the clients that are free. */
  List<C> dismiss() {
    List<C> dismissed = List.copyOf(idle);
    idle.clear();
    return dismissed;
  }

  Backlog backlog(long nowNanos) {
    long late = Math.max(0, nowNanos - nextNanos());
    return new Backlog(
        nowNanos, late, Math.max(1, NANOS_A_SECOND / rate), sent, Math.max(latestNanos, late));
  }

  private void dispatch() {
    long now = loop.nanoTime();
    while (!idle.isEmpty() && nextNanos() <= now) {
      if (now < warmNanos) {
        // The backlog of a cold JVM would set the p99 of a short drill.
        startNanos += now - nextNanos();
      }
      long due = nextNanos();
      sent++;
      latestNanos = Math.max(latestNanos, now - due);
      start.accept(idle.remove(), due);
    }
    if (!idle.isEmpty() && !isArmed) {
      isArmed = true;
      loop.schedule(
          nextNanos() - now,
          () -> {
            isArmed = false;
            dispatch();
          });
    }
  }

  private long nextNanos() {
    return startNanos + sent / rate * NANOS_A_SECOND + sent % rate * NANOS_A_SECOND / rate;
  }
}
