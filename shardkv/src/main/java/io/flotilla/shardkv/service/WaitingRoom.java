package io.flotilla.shardkv.service;

import static java.util.Objects.requireNonNull;

import io.flotilla.base.runtime.EventLoop;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * All calls that a gate has told to wait, in one {@link WaitQueue} for each reason. Owned by the
 * loop.
 *
 * <p>Each reason has a budget of its own. So the calls that wait for a lock cannot keep out a call
 * that would free it and must first wait for something else. The commands that end locks and moves
 * wait only for a cut, and a cut gives up when its budget is spent.
 */
public final class WaitingRoom {
  /** The bytes of the requests that may wait for one reason. */
  private static final long BYTES_MAX = 64L << 20;

  private static final long MILLI_NANOS = 1_000_000;

  /** Why a call waits, how many calls may, and how often the queue looks at them all. */
  public enum Reason {
    /** The move of its shard is not decided yet. */
    MOVE(65_536, 50),
    /** The write outpaces a copy, or the checkpoints and merges. */
    BRAKE(4_096, 50),
    /** A cut holds the decides of transactions that have locks. */
    CUT_DRAIN(65_536, 50),
    /** The call needs the voters' clocks or the reaper, which tell nobody when they are ready. */
    EXPIRY(4_096, 5),
    /** The write has met a lock or a priority, or the get asks for a priority. */
    LOCK(65_536, 50),
    /** A cut holds all proposals. */
    CUT_HOLD(65_536, 50),
    /** The read has met the lock of a write. */
    LOCKED_READ(16_384, 50);

    private final int callsMax;
    private final long reviewNanos;

    Reason(int callsMax, int reviewMillis) {
      this.callsMax = callsMax;
      this.reviewNanos = reviewMillis * MILLI_NANOS;
    }
  }

  private final EventLoop loop;
  private final Map<Reason, WaitQueue> queues = new EnumMap<>(Reason.class);
  private final List<TaskLimiter> limiters = new ArrayList<>();

  public WaitingRoom(EventLoop loop) {
    this.loop = loop;
    for (Reason reason : Reason.values()) {
      queues.put(reason, new WaitQueue(loop, reason.callsMax, BYTES_MAX, reason.reviewNanos));
    }
  }

  /** The calls that wait for {@code reason}. */
  public WaitQueue queue(Reason reason) {
    return requireNonNull(queues.get(reason));
  }

  /** A new queue for work of which only a few run at a time. It lasts as long as the node. */
  public TaskLimiter limiter(int runningMax, int waitingMax) {
    TaskLimiter limiter = new TaskLimiter(loop, runningMax, waitingMax);
    limiters.add(limiter);
    return limiter;
  }

  /** How many calls wait for a free slot in those queues. */
  public int queued() {
    return limiters.stream().mapToInt(TaskLimiter::waiting).sum();
  }
}
