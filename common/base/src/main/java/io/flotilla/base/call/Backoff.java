package io.flotilla.base.call;

import io.flotilla.base.runtime.EventLoop;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** How long to wait before the next attempt: the pause doubles up to a bound. */
public final class Backoff {
  private static final long FIRST_NANOS = 2_000_000;
  private static final long MAX_NANOS = 200_000_000;
  private static final int DOUBLINGS_MAX = 20;

  private final long firstNanos;
  private final long maxNanos;
  private final Optional<RandomGenerator> jitter;

  /** Short pauses with jitter, so that many callers do not return together. Owned by the loop. */
  public Backoff(RandomGenerator random) {
    this(FIRST_NANOS, MAX_NANOS, Optional.of(random));
  }

  /** Exact pauses, for a caller that is alone. Immutable. */
  public Backoff(long firstNanos, long maxNanos) {
    this(firstNanos, maxNanos, Optional.empty());
  }

  private Backoff(long firstNanos, long maxNanos, Optional<RandomGenerator> jitter) {
    this.firstNanos = firstNanos;
    this.maxNanos = maxNanos;
    this.jitter = jitter;
  }

  public long maxNanos() {
    return maxNanos;
  }

  /**
   * Runs {@code attempt} now. It gets a task that repeats it after the next pause. So the attempts
   * go on until one of them drops that task, or {@code loop} is a scope that has closed.
   */
  public void repeat(EventLoop loop, Consumer<Runnable> attempt) {
    repeat(loop, attempt, 0);
  }

  private void repeat(EventLoop loop, Consumer<Runnable> attempt, int attempts) {
    attempt.accept(
        () -> loop.schedule(nanosAfter(attempts), () -> repeat(loop, attempt, attempts + 1)));
  }

  /** Nanoseconds before attempt number {@code attempts + 1}. */
  public long nanosAfter(int attempts) {
    long ceiling = Math.min(maxNanos, firstNanos << Math.min(attempts, DOUBLINGS_MAX));
    return jitter.isEmpty() ? ceiling : ceiling / 2 + jitter.get().nextLong(ceiling / 2 + 1);
  }
}
