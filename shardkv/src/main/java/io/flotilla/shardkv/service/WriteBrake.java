package io.flotilla.shardkv.service;

import com.google.protobuf.ByteString;
import io.flotilla.base.Meter;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.TokenBucket;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.TransactionLimits;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.rules.MoveSizes;
import io.flotilla.shardkv.rules.Phase;
import io.flotilla.shardkv.rules.ShardState;
import io.flotilla.v1.Operation;
import java.util.function.DoubleSupplier;

/**
 * Delays writes that outpace the copy of their shard, which would otherwise never finish, or the
 * node's checkpoints and merges, which would otherwise stall all writers at once. The delay is
 * bounded. Owned by the loop.
 */
final class WriteBrake {
  private static final long DELAY_NANOS_MAX = 100_000_000;

  /** Under the least pressure, a node takes 250 MB a second. */
  private static final double NANOS_A_BYTE_MIN = 4;

  /** The pace is halved so often until the pressure is 1. */
  private static final int HALVINGS = 7;

  /** What a row costs beside its request. */
  private static final int ROW_BYTES = 128;

  private static final long PACED_NANOS_MAX = 200_000_000;

  /** Writes may be this far ahead of the pace, so that light writers never wait. */
  private static final long BURST_NANOS = 5_000_000;

  private final EventLoop loop;
  private final WaitQueue waits;
  private final DoubleSupplier pressure;
  private final Meter meter;
  private final Admission admission;
  private final TokenBucket pace = new TokenBucket();

  WriteBrake(
      EventLoop loop, WaitQueue waits, DoubleSupplier pressure, Meter meter, Admission admission) {
    this.loop = loop;
    this.waits = waits;
    this.pressure = pressure;
    this.meter = meter;
    this.admission = admission;
  }

  /** Returns true if the write may go on. Otherwise it was refused, or is admitted again later. */
  boolean pass(OpenGroup group, PendingOperation operation) {
    long delay = Math.max(delayNanos(group, operation.request()), paceNanos(operation.request()));
    if (delay > 0) {
      waits
          .hold(operation, () -> admission.admit(operation, false))
          .ifPresent(wait -> loop.schedule(delay, wait::wake));
    }
    return delay == 0;
  }

  private static long delayNanos(OpenGroup group, Operation request) {
    KvMachine machine = group.machine();
    long delay = delayNanos(machine.shard(request.getShard()), machine.sizes());
    if (request.hasDecide()) {
      for (ByteString key : TransactionLimits.keys(request.getDecide().getPart())) {
        ShardState other = machine.shard(KeySlot.shard(key, request.getShardCount()));
        delay = Math.max(delay, delayNanos(other, machine.sizes()));
      }
    }
    return delay;
  }

  /** The delay for a write: zero until the change log is half full, then growing linearly. */
  static long delayNanos(ShardState state, MoveSizes sizes) {
    long bytes = state.transit().changes().bytes();
    long over = 2 * bytes - sizes.changeBytes();
    if (state.phase() != Phase.EXPORTING || state.transit().isStuck() || over <= 0) {
      return 0;
    }
    return Math.min(DELAY_NANOS_MAX, DELAY_NANOS_MAX * over / sizes.changeBytes());
  }

  /** A decision with participants is not paced, because others wait for its locks. */
  private long paceNanos(Operation request) {
    double now = pressure.getAsDouble();
    if (now == 0 || request.getDecide().getParticipantsCount() > 0) {
      return 0;
    }
    long nanos = paceNanos(now, request.getSerializedSize());
    if (nanos > 0) {
      meter.count("flotilla_shard_paced_writes_total", 1);
    }
    return nanos;
  }

  /**
   * The delay for a write of so many bytes, under a {@link Shortages#pressure} above 0. Pressure
   * falls when the pace is below what the files take, so the pace settles there by itself.
   */
  long paceNanos(double pressure, int bytes) {
    long now = loop.nanoTime();
    long before = pace.debtNanos(now);
    double nanosAByte = NANOS_A_BYTE_MIN * StrictMath.pow(2, HALVINGS * pressure);
    pace.charge(now, Math.min(PACED_NANOS_MAX - before, (long) (nanosAByte * (bytes + ROW_BYTES))));
    return Math.max(0, before - BURST_NANOS);
  }
}
