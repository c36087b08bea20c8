package io.flotilla.bench.measure;

import io.flotilla.bench.load.Workload;
import java.util.List;
import java.util.stream.Stream;

/** Transactions beside puts, and transfers beside etcd's. */
final class TransactionsPart {
  private static final int OUTSTANDING = 64;
  static final Load TRANSFERS = Load.of(Workload.TRANSFER, OUTSTANDING).over(1_000, 0);

  private TransactionsPart() {}

  static void measure(Testbed testbed, Section section) throws Exception {
    Store ours = testbed.cluster().store();
    List<Turns> many =
        testbed.driver.compare(sides(testbed, ours, OUTSTANDING), TurnSchedule.ofRates(9, 0.4, 30));
    List<Turns> one =
        testbed.driver.compare(sides(testbed, ours, 1), TurnSchedule.ofLatencies(0, 10));
    Table costs =
        new Table("two keys in", "latency, in puts", "transactions a second", "cost, in puts");
    for (int groups = 1; groups <= 2; groups++) {
      costs.row(
          groups == 1 ? "one group" : "two groups",
          one.get(groups).over(one.get(0), Turn::p50Millis),
          many.get(groups).rate(),
          many.get(0).over(many.get(groups)));
    }
    section.add(costs);

    List<Store> stores = List.of(ours, Peers.etcd(testbed, testbed.scope(), 1));
    stores.forEach(store -> testbed.driver.preload(store, TRANSFERS));
    List<Turns> turns = testbed.driver.compare(stores, TRANSFERS, TurnSchedule.ofRates(6, 0.4, 18));
    Table transfers = new Table("transfers a second", "with etcd", "times etcd");
    transfers.row(turns.get(0).rate(), turns.get(1).rate(), turns.get(0).over(turns.get(1)));
    section.add(transfers);
  }

  private static List<Side> sides(Testbed testbed, Store store, int outstanding) {
    return Stream.of(Workload.PUT, Workload.TXN_LOCAL, Workload.TXN_CROSS)
        .map(workload -> testbed.driver.side(store, Load.of(workload, outstanding)))
        .toList();
  }
}
