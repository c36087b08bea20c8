package io.flotilla.bench.measure;

import io.flotilla.bench.stats.Ratio;
import java.util.function.ToDoubleFunction;

/** A table whose rows each set one figure of a side against that of another. */
record RatioTable(Table table) {
  static final Figure P50 = new Figure("p50, ms", Turn::p50Millis);
  static final Figure P99 = new Figure("p99, ms", Turn::p99Millis);
  static final Figure CPU = new Figure("server CPU, µs", Turn::serverMicros);
  static final Figure RATE = new Figure("a second", Turn::rate);

  /** A figure of a turn, and its name in the table. */
  record Figure(String name, ToDoubleFunction<Turn> ofTurn) {}

  RatioTable() {
    this(new Table("the case", "against", "figure", "in the case", "in the other", "ratio"));
  }

  void add(String name, String against, Figure figure, Turns turns, Turns other) {
    ToDoubleFunction<Turn> value = figure.ofTurn();
    Ratio ratio = turns.over(other, value);
    table.row(name, against, figure.name(), turns.mean(value), other.mean(value), ratio);
  }
}
