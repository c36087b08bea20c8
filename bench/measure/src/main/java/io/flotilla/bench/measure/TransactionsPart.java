package io.flotilla.bench.measure;

import io.flotilla.bench.load.Workload;
import java.util.List;
import java.util.stream.Stream;

/** Transactions beside puts, and transfers beside etcd's. */
final class TransactionsPart {
  private static final int OUTSTANDING = 64;
  private static final int ACCOUNTS = 1_000;

  private TransactionsPart() {}

  static void measure(Lab lab, Section section) throws Exception {
    Store ours = lab.cluster().store;
    Store etcd = Peers.etcd(lab, lab.site(), 1);
    Load transfer = Load.of(Workload.TRANSFER, OUTSTANDING).over(ACCOUNTS, 0);
    List<Load> loads =
        Stream.of(Workload.PUT, Workload.TXN_LOCAL, Workload.TXN_CROSS)
            .flatMap(workload -> Stream.of(Load.of(workload, OUTSTANDING), Load.of(workload, 1)))
            .toList();
    List<Driver.Trial> trials = Driver.trials(List.of(ours), loads);
    trials.addAll(Driver.trials(List.of(ours, etcd), List.of(transfer)));
    Results results = lab.driver.compare(trials);

    Sample putMillis = results.of(ours, Load.PUT_ONE).p50s();
    Sample putRate = results.of(ours, Load.of(Workload.PUT, OUTSTANDING)).rates();
    Table costs =
        new Table("two keys in", "latency, in puts", "transactions a second", "cost, in puts");
    for (Workload workload : List.of(Workload.TXN_LOCAL, Workload.TXN_CROSS)) {
      Sample rate = results.of(ours, Load.of(workload, OUTSTANDING)).rates();
      Sample millis = results.of(ours, Load.of(workload, 1)).p50s();
      String where = workload == Workload.TXN_LOCAL ? "one group" : "two groups";
      costs.row(where, millis.over(putMillis), rate.median(), putRate.over(rate));
    }
    section.add(costs);

    Table transfers = new Table("store", "transfers a second", "p99, ms", "server CPU of one, µs");
    for (Store store : List.of(ours, etcd)) {
      Turns turns = results.of(store, transfer);
      transfers.row(store.name(), turns.rate(), turns.p99Millis(), turns.serverMicros());
    }
    section.add(transfers);
  }
}
