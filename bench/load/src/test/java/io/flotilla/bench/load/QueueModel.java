package io.flotilla.bench.load;

import java.util.function.DoubleUnaryOperator;

/** Serves one operation at a time in virtual time, under the real pace and tally. */
final class QueueModel implements Trials {
  private final DoubleUnaryOperator rateAtSecond;
  private long now;

  QueueModel(DoubleUnaryOperator rateAtSecond) {
    this.rateAtSecond = rateAtSecond;
  }

  @Override
  public Trial measure(LoadConfig load) {
    long from = now + (long) (load.warmupSeconds() * 1e9);
    long end = from + (long) (load.seconds() * 1e9);
    Pace pace = new Pace(now, end, load.rate());
    Tally tally = new Tally(from, end, load.rate());
    while (now < end) {
      long begun = now;
      long intended = pace.take(now);
      now += (long) (1e9 / rateAtSecond.applyAsDouble(now / 1e9));
      tally.acknowledged(Step.UPDATE, intended, begun, now);
      now += pace.idleNanos(now);
    }
    tally.missed(pace.missed(), load.rate());
    LoadReport report = tally.report(load, pace.missed(), new ProcessorTime(0, 0));
    return new Trial(
        load, report, tally.sliceRates(), new ClientUse(0, 0), WarmUp.FIXED, Misses.NONE);
  }
}
