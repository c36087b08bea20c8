package io.flotilla.raft.loop;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import java.util.function.LongConsumer;

/**
 * Turns the loop's clock into ticks. Owned by the loop.
 *
 * <p>A late loop counts one tick, not the elapsed time: a paused process must not blame its leader
 * for the silence. (Leases need real time instead; thesis 6.4.1.)
 */
public final class Ticker {
  private final EventLoop loop;
  private final long tickNanos;
  private final LongConsumer onTick;
  private long now;
  private Timeout next;
  private boolean isStopped;

  public Ticker(EventLoop loop, long tickNanos, LongConsumer onTick) {
    this.loop = loop;
    this.tickNanos = tickNanos;
    this.onTick = onTick;
    this.next = loop.schedule(tickNanos, this::tick);
  }

  public void stop() {
    isStopped = true;
    next.cancel();
  }

  /** Nanoseconds of ticks so far: the clock that cores see. */
  public long now() {
    return now;
  }

  private void tick() {
    if (isStopped) {
      return;
    }
    now += tickNanos;
    next = loop.schedule(tickNanos, this::tick);
    onTick.accept(now);
  }
}
