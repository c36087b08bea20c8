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
    return Ratio.of(values(Turn::rate), other.values(Turn::rate));
  }

  private double mean(ToDoubleFunction<Turn> figure) {
    return all.stream().mapToDouble(figure).average().orElse(Double.NaN);
  }

  private double[] values(ToDoubleFunction<Turn> figure) {
    return all.stream().mapToDouble(figure).toArray();
  }
}
