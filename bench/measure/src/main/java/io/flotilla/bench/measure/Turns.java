package io.flotilla.bench.measure;

import com.google.common.math.Quantiles;
import io.flotilla.bench.stats.Ratio;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The turns of one load on one store, in their order. Without any, all figures are undefined. */
record Turns(List<Turn> all) {
  /** The mean, because a median would leave out the turns with a checkpoint or a merge. */
  double rate() {
    return mean(Turn::rate);
  }

  double p50Millis() {
    return mean(Turn::p50Millis);
  }

  /** That of the median turn. */
  double p99Millis() {
    return all.isEmpty() ? Double.NaN : Quantiles.median().compute(values(Turn::p99Millis));
  }

  double highest(ToDoubleFunction<Turn> figure) {
    return all.stream().mapToDouble(figure).max().orElse(Double.NaN);
  }

  double serverMicros() {
    return mean(turn -> turn.serverMicros() * turn.rate()) / rate();
  }

  long failed() {
    return all.stream().mapToLong(Turn::failed).sum();
  }

  /** This rate, divided by that of another side of the same {@link Comparison}. */
  Ratio over(Turns other) {
    return over(other, Turn::rate);
  }

  Ratio over(Turns other, ToDoubleFunction<Turn> figure) {
    return Ratio.of(values(figure), other.values(figure));
  }

  /** The turns beside an event as one. The last one outlasts the event, so its rate is left out. */
  Turn asOne() {
    Turns whole = new Turns(all.subList(0, Math.max(1, all.size() - 1)));
    return new Turn(
        whole.rate(),
        whole.p50Millis(),
        whole.p99Millis(),
        highest(Turn::longestMillis),
        whole.serverMicros(),
        failed());
  }

  double mean(ToDoubleFunction<Turn> figure) {
    return all.stream().mapToDouble(figure).average().orElse(Double.NaN);
  }

  private double[] values(ToDoubleFunction<Turn> figure) {
    return all.stream().mapToDouble(figure).toArray();
  }
}
