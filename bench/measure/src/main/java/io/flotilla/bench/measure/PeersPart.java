package io.flotilla.bench.measure;

import io.flotilla.bench.load.Protocol;
import io.flotilla.bench.load.Workload;
import java.util.List;

/** One client of each store with few keys, with many calls outstanding and with one. */
final class PeersPart {
  private PeersPart() {}

  static void measure(Testbed testbed, Section section) throws Exception {
    Servers cluster = testbed.cluster();
    Store unary = cluster.connect(testbed.scope(), "Flotilla, unary gRPC", Protocol.UNARY, 1);
    Store etcd = Peers.etcd(testbed, testbed.scope(), 1);
    List<Store> stores = List.of(cluster.store(), unary, etcd, Peers.redis(testbed));
    stores.forEach(store -> testbed.driver.preload(store, Load.PUT_MANY));
    section.add("With 256 calls outstanding:");
    section.add(rates(testbed, stores, Load.PUT_MANY.outstanding(), 32));

    Table table = new Table("call", "store", "p50, ms", "p99, ms", "p50, times Flotilla's");
    for (Load load : List.of(Load.GET_ONE, Load.PUT_ONE)) {
      List<Turns> all = testbed.driver.compare(stores, load, TurnSchedule.ofLatencies(3, 18));
      for (int i = 0; i < stores.size(); i++) {
        Turns turns = all.get(i);
        table.row(
            load.workload().word(),
            stores.get(i).name(),
            turns.p50Millis(),
            turns.p99Millis(),
            i == 0 ? "" : turns.over(all.get(0), Turn::p50Millis));
      }
    }
    section.add("With one call at a time:");
    section.add(table);
  }

  /** Compares puts and then gets, each for so many seconds. The first store is Flotilla. */
  static Table rates(Testbed testbed, List<Store> stores, int outstanding, double seconds)
      throws Exception {
    Table table =
        new Table("call", "store", "a second", "server CPU, µs", "Flotilla, times that rate");
    for (Workload workload : List.of(Workload.PUT, Workload.GET)) {
      for (Store store : stores) {
        Peers.prepareReads(store);
      }
      List<Turns> all =
          testbed.driver.compare(
              stores, Load.of(workload, outstanding), TurnSchedule.ofRates(18, 0.4, seconds));
      for (int i = 0; i < stores.size(); i++) {
        Turns turns = all.get(i);
        table.row(
            workload.word(),
            stores.get(i).name(),
            turns.rate(),
            turns.serverMicros(),
            i == 0 ? "" : all.get(0).over(turns));
      }
    }
    return table;
  }
}
