package io.flotilla.shardkv.service.endpoint;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.service.PendingOperation;
import io.flotilla.shardkv.service.Sender;
import io.flotilla.shardkv.service.TaskLimiter;
import io.flotilla.shardkv.service.WaitingCall;
import io.flotilla.shardkv.service.WaitingRoom;
import java.util.ArrayDeque;

/**
 * Keeps the loop's turns short while one stream has thousands of calls outstanding and others use
 * the node too. A write needs several turns, and each would work through all those calls. So they
 * wait here, and start in slices, between which the loop reads its sockets. Owned by the loop.
 */
final class Backlogs {
  /** A stream may have so many calls outstanding without waiting. */
  static final int FREE_CALLS = 256;

  private static final int SLICE_CALLS = 128;

  /** The slices of one turn. */
  private static final int RUNNING_MAX = 4;

  private static final int WAITING_MAX = 65_536;

  /** The objects around a call, which make a whole slice large work. */
  private static final int CALL_BYTES = 256;

  /** A stream is alone when no other has sent for this long. */
  private static final long ALONE_NANOS = 1_000_000_000L;

  private final EventLoop loop;
  private final Forwarding forwarding;
  private final TaskLimiter limiter;
  private Sender latest = Sender.NODE;
  private long latestNanos;
  private long otherNanos;

  Backlogs(EventLoop loop, WaitingRoom room, Forwarding forwarding) {
    this.loop = loop;
    this.forwarding = forwarding;
    this.limiter = room.limiter("streams", RUNNING_MAX, WAITING_MAX);
    this.latestNanos = loop.nanoTime() - ALONE_NANOS;
  }

  /** Notes a frame of {@code sender}, and returns whether others use the node too. */
  boolean isShared(Sender sender, long nowNanos) {
    if (!sender.equals(latest)) {
      latest = sender;
      otherNanos = latestNanos;
    }
    latestNanos = nowNanos;
    return nowNanos - otherNanos < ALONE_NANOS;
  }

  /** The calls of one stream that have not started, in their order. Its limits bound them. */
  final class Backlog {
    private final ArrayDeque<PendingOperation> waiting = new ArrayDeque<>(0);

    void execute(PendingOperation operation, boolean mustWait) {
      if (!waiting.isEmpty()) {
        waiting.add(operation);
      } else if (mustWait) {
        waiting.add(operation);
        askLater();
      } else {
        forwarding.execute(operation);
      }
    }

    private void askLater() {
      WaitingCall turn =
          new WaitingCall(waiting.element().sender(), 0, now -> false, full -> askLater());
      loop.schedule(0, () -> limiter.add(turn, this::startSlice));
    }

    private void startSlice(TaskLimiter.Slot slot) {
      long bytes = 0;
      for (int i = 0; i < SLICE_CALLS && !waiting.isEmpty(); i++) {
        bytes += waiting.element().sizeBytes() + CALL_BYTES;
        forwarding.execute(waiting.remove());
      }
      slot.end(bytes, 0);
      if (!waiting.isEmpty()) {
        askLater();
      }
    }
  }
}
