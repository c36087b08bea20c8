package io.flotilla.bench.measure;

import java.util.List;
import java.util.Map;

/** The turns of several loads on several stores. */
record Results(Map<Driver.Trial, Turns> all) {
  /** A trial that failed has no turns, and its figures are undefined. */
  Turns of(Store store, Load load) {
    return all.getOrDefault(new Driver.Trial(store, load), new Turns());
  }

  Table throughput(List<Store> stores, Load put, Load get) {
    Table table = throughput("store");
    stores.forEach(store -> addRow(table, store.name(), of(store, put), of(store, get)));
    return table;
  }

  /** An empty table for {@link #addRow}. */
  static Table throughput(String first) {
    return new Table(
        first,
        "puts a second",
        "server CPU of a put, µs",
        "gets a second",
        "server CPU of a get, µs");
  }

  static void addRow(Table table, Object first, Turns put, Turns get) {
    table.row(first, put.rate(), put.serverMicros(), get.rate(), get.serverMicros());
  }
}
