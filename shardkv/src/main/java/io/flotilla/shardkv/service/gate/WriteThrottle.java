package io.flotilla.shardkv.service.gate;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.service.call.Admission;
import io.flotilla.shardkv.service.call.PendingOperation;
import io.flotilla.shardkv.service.call.Sender;
import io.flotilla.shardkv.service.queue.Pacer;
import io.flotilla.shardkv.service.queue.WaitQueue;
import io.flotilla.shardkv.service.queue.WaitingCall;
import io.flotilla.shardkv.service.queue.WaitingRoom;
import io.flotilla.shardkv.service.queue.WaitingRoom.Reason;
import java.util.function.DoubleSupplier;

/**
 * Delays writes that outpace the node's checkpoints and merges, which would otherwise stall all
 * writers at once. Paced writes take turns, and the delay is bounded. Owned by the loop.
 */
public final class WriteThrottle {
  /** Under the least pressure, a node takes 250 MB a second. */
  private static final double NANOS_A_BYTE_MIN = 4;

  /** The pace is halved so often until the pressure is 1. */
  private static final int HALVINGS = 7;

  /** What a row costs beside its request. */
  private static final int ROW_BYTES = 128;

  /** No write is charged more than this. */
  private static final long CHARGED_NANOS_MAX = 200_000_000;

  /** A write that has waited so long goes on at the next review, whatever the pace. */
  private static final long PACED_NANOS_MAX = 150_000_000;

  /** Writes may be this far ahead of the pace, so that light writers never wait. */
  private static final long BURST_NANOS = 5_000_000;

  private final EventLoop loop;
  private final WaitQueue paced;
  private final Alarm release;
  private final DoubleSupplier pressure;
  private final Meter meter;
  private final Admission admission;
  private final Pacer pace = new Pacer();

  public WriteThrottle(
      EventLoop loop, WaitingRoom room, DoubleSupplier pressure, Meter meter, Admission admission) {
    this.loop = loop;
    this.paced = room.queue(Reason.BRAKE);
    this.release = new Alarm(loop, this::release);
    this.pressure = pressure;
    this.meter = meter;
    this.admission = admission;
  }

  /**
   * Returns true if the write may go on. Otherwise it was refused, or is admitted again later. A
   * decision with participants is not paced, because others wait for its locks.
   */
  public boolean pass(PendingOperation operation) {
    if (pressure.getAsDouble() == 0
        || operation.request().getDecide().getParticipantsCount() > 0
        || (paced.calls() == 0 && take(operation.sender(), operation.sizeBytes()) == 0)) {
      return true;
    }
    meter.count("flotilla_shard_paced_writes_total", 1);
    long until = loop.nanoTime() + PACED_NANOS_MAX;
    paced.hold(
        WaitQueue.ANYWHERE,
        WaitingCall.of(operation),
        () -> loop.nanoTime() - until >= 0,
        () -> admission.admit(operation, false));
    release.ringWithin(0);
    return false;
  }

  private void release() {
    while (paced.calls() > 0) {
      WaitQueue.Wait first = paced.turns().first().orElseThrow();
      long nanos = take(first.call().sender(), first.call().bytes());
      if (nanos > 0) {
        release.ringWithin(nanos);
        return;
      }
      first.wake();
    }
  }

  /**
   * Charges a write and returns 0, or returns how long it must wait first. The {@link
   * Shortages#pressure} falls when the pace is below what the files take, so the pace settles there
   * by itself.
   */
  private long take(Sender sender, int bytes) {
    long now = loop.nanoTime();
    long cost = (long) bytes + ROW_BYTES;
    long expected = Math.max(cost, paced.turns().lastCost(sender));
    long nanos = pace.debtNanos(now, expected) - BURST_NANOS;
    if (nanos > 0) {
      return nanos;
    }
    double nanosAByte = NANOS_A_BYTE_MIN * StrictMath.pow(2, HALVINGS * pressure.getAsDouble());
    pace.charge(now, expected, Math.min(CHARGED_NANOS_MAX, (long) (nanosAByte * cost)));
    paced.turns().charge(sender, cost);
    return 0;
  }
}
