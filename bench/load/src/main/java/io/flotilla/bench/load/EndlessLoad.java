package io.flotilla.bench.load;

import com.google.common.util.concurrent.Uninterruptibles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * A closed loop that runs until it is closed, for a caller that keeps the time itself, as JMH does.
 * One thread calls it. That thread only counts the answers, so the load never waits for it.
 */
public final class EndlessLoad implements AutoCloseable {
  private static final long END_NANOS = Long.MAX_VALUE;

  /** Waking the caller for each answer would take processor time from the cluster. */
  private static final long POLL_MILLIS = 1;

  /** Its measured interval is empty, because only the totals matter. */
  private final Tally tally = new Tally(0, 0, 0);

  private final Slots slots;
  private Misses checked = Misses.NONE;
  private long arrived;
  private long counted;
  private volatile boolean isClosed;

  /**
   * Writes every key once, and starts the load. It ignores the times and the rate of its config.
   */
  public EndlessLoad(Target target, LoadConfig config) {
    Recording recording = Recording.off();
    new Preload(target, config, recording, System::nanoTime).start().join();
    Pace pace = new Pace(System.nanoTime(), END_NANOS, 0);
    slots = new Slots(config, List.of(target), recording, pace, tally, this::nowNanos);
    slots.poke();
  }

  /**
   * Returns once for each operation that has succeeded.
   *
   * @throws IllegalStateException if an operation has failed, or its outcome is unknown
   */
  public void awaitAnswer() throws InterruptedException {
    while (counted == arrived) {
      Thread.sleep(POLL_MILLIS);
      requireNoFailure();
      arrived = tally.answersInAll();
    }
    counted++;
  }

  /**
   * Leaves out the answers so far, which would otherwise count for the next interval.
   *
   * @throws IllegalStateException if the keys were deleted during the last one
   */
  public void skipAnswers() {
    requireKeys();
    arrived = tally.answersInAll();
    counted = arrived;
  }

  /** Waits for the outstanding operations, and fails as the other methods do. */
  @Override
  public void close() {
    isClosed = true;
    while (!slots.isIdle()) {
      Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(POLL_MILLIS));
    }
    requireNoFailure();
    requireKeys();
  }

  /** The time is up when the load is closed or has failed, so no further operation starts. */
  private long nowNanos() {
    return isClosed || slots.lastFailure().isPresent() ? END_NANOS : System.nanoTime();
  }

  private void requireKeys() {
    Misses now = slots.misses();
    Optional<String> loss = now.since(checked).problem();
    checked = now;
    if (loss.isPresent()) {
      throw new IllegalStateException("the measurement is not valid: " + loss.get());
    }
  }

  private void requireNoFailure() {
    Optional<String> failure = slots.lastFailure();
    if (failure.isPresent()) {
      throw new IllegalStateException(
          "the measurement is not valid, because an operation failed: " + failure.get());
    }
  }
}
