package io.flotilla.raft.replica;

import io.flotilla.base.Meter;
import io.flotilla.raft.RoundTiming;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;
import java.util.function.DoubleConsumer;
import java.util.function.LongSupplier;

/**
 * Times the write rounds or the read rounds of one leader. It reads the clock for each round, never
 * for each operation. Owned by the loop.
 *
 * <p>Rounds have ascending numbers: the index of their last entry, or their read id.
 */
final class RoundTimer {
  private static final double SECOND_NANOS = 1e9;

  /** A round within one site takes less than this, unless its nodes are busy. */
  private static final long SHORT_NANOS = 2_000_000;

  /** After so many rounds without a short one, the cause is the distance. */
  private static final int LONG_IN_A_ROW = 16;

  private final LongSupplier clock;
  private final DoubleConsumer seconds;
  private final boolean writesLog;
  private final ArrayDeque<Round> unconfirmed = new ArrayDeque<>(0);
  private Optional<Round> next = Optional.empty();
  private long longInARow = LONG_IN_A_ROW;

  private RoundTimer(LongSupplier clock, DoubleConsumer seconds, boolean writesLog) {
    this.clock = clock;
    this.seconds = seconds;
    this.writesLog = writesLog;
  }

  static RoundTimer ofWrites(LongSupplier clock, Meter meter) {
    return new RoundTimer(clock, meter.histogram("flotilla_raft_commit_seconds"), true);
  }

  static RoundTimer ofReads(LongSupplier clock, Meter meter) {
    return new RoundTimer(clock, meter.histogram("flotilla_raft_read_round_seconds"), false);
  }

  /** An operation was accepted for the next round. */
  void join() {
    if (next.isEmpty()) {
      next = Optional.of(new Round());
    }
  }

  /** The round that the next turn starts, if an operation has joined it. */
  Optional<? extends RoundTiming> next() {
    return next;
  }

  void start(long number) {
    if (next.isPresent()) {
      Round round = next.get();
      round.number = number;
      round.started = clock.getAsLong();
      round.durable = writesLog ? RoundTiming.NEVER : round.started;
      unconfirmed.add(round);
      next = Optional.empty();
    }
  }

  void durable(long upTo) {
    // Newest first: without a quorum many durable rounds pile up at the head.
    for (Iterator<Round> rounds = unconfirmed.descendingIterator(); rounds.hasNext(); ) {
      Round round = rounds.next();
      if (round.durable != RoundTiming.NEVER) {
        return;
      }
      if (round.number <= upTo) {
        round.durable = clock.getAsLong();
      }
    }
  }

  void confirmed(long upTo) {
    while (!unconfirmed.isEmpty() && unconfirmed.element().number <= upTo) {
      Round round = unconfirmed.remove();
      round.confirmed = clock.getAsLong();
      long nanos = round.confirmed - round.started;
      seconds.accept(nanos / SECOND_NANOS);
      longInARow = nanos < SHORT_NANOS ? 0 : longInARow + 1;
    }
  }

  /** Whether none of the recent rounds was short. */
  boolean areLong() {
    return longInARow >= LONG_IN_A_ROW;
  }

  /** Leadership is lost: the open rounds stay at the stage they have reached. */
  void abandon() {
    unconfirmed.clear();
    next = Optional.empty();
  }

  private static final class Round implements RoundTiming {
    private long number;
    private long started = NEVER;
    private long durable = NEVER;
    private long confirmed = NEVER;

    @Override
    public long startedNanos() {
      return started;
    }

    @Override
    public long durableNanos() {
      return durable;
    }

    @Override
    public long confirmedNanos() {
      return confirmed;
    }
  }
}
