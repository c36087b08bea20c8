package io.flotilla.shardctrler.move;

import io.flotilla.base.call.Backoff;

/** The retry state of one command to a group: when it is due, and whether it is in flight. */
final class CommandRetry {
  private long dueNanos;
  private int failures;
  private boolean isUnderWay;
  private boolean isUnanswered;

  CommandRetry(long nowNanos) {
    this.dueNanos = nowNanos;
  }

  boolean isDue(long nowNanos) {
    return !isUnderWay && nowNanos - dueNanos >= 0;
  }

  /** The time until it is due; {@code Long.MAX_VALUE} while it is in flight. */
  long remaining(long nowNanos) {
    return isUnderWay ? Long.MAX_VALUE : Math.max(0, dueNanos - nowNanos);
  }

  /** Whether the last attempt got no response. */
  boolean isUnanswered() {
    return isUnanswered;
  }

  void sent() {
    isUnderWay = true;
  }

  /** The command succeeded. It is repeated at {@code nextNanos} only to poll for progress. */
  void heard(long nextNanos) {
    isUnderWay = false;
    isUnanswered = false;
    failures = 0;
    dueNanos = nextNanos;
  }

  /** The response showed no progress. */
  void failed(long nowNanos, Backoff backoff) {
    isUnderWay = false;
    isUnanswered = false;
    dueNanos = nowNanos + backoff.nanosAfter(failures++);
  }

  /** There was no response. */
  void unanswered(long nowNanos, Backoff backoff) {
    failed(nowNanos, backoff);
    isUnanswered = true;
  }
}
