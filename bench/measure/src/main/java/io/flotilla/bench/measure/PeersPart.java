package io.flotilla.bench.measure;

import io.flotilla.bench.load.Protocol;
import java.nio.file.Path;
import java.util.List;

/** One client of each store, with many calls outstanding and with one. */
final class PeersPart {
  private static final int PLAYGROUND_HEAP_MIB = 1_024;

  private PeersPart() {}

  static void measure(Lab lab, Section section) throws Exception {
    List<Path> peers = Peers.build(lab, "peers");
    Store library = lab.cluster().store;
    Store unary = lab.cluster().connect(lab.site(), "Flotilla, unary gRPC", Protocol.UNARY, 1);
    Store rheaKv = Peers.rheaKv(lab, lab.site(), peers, PLAYGROUND_HEAP_MIB);
    Store etcd = Peers.etcd(lab, lab.site(), 1);
    Store redis = Peers.redis(lab, peers);
    Store bare = BareExchange.start(lab.site());
    List<Store> stores = List.of(library, unary, etcd, rheaKv, redis);
    List<Driver.Trial> trials = Driver.trials(stores, Load.BASIC);
    trials.add(new Driver.Trial(bare, Load.PUT_ONE_KEY));
    Results results = lab.driver.compare(trials);

    section.add("With 256 calls outstanding:");
    section.add(results.throughput(stores, Load.PUT_MANY, Load.GET_MANY));

    section.add("With one call at a time:");
    Table latency = new Table("store", "put p50, ms", "put p99, ms", "get p50, ms", "get p99, ms");
    for (Store store : stores) {
      Turns put = results.of(store, Load.PUT_ONE);
      Turns get = results.of(store, Load.GET_ONE);
      latency.row(store.name(), put.p50Millis(), put.p99Millis(), get.p50Millis(), get.p99Millis());
    }
    Turns floor = results.of(bare, Load.PUT_ONE_KEY);
    latency.row(bare.name(), floor.p50Millis(), floor.p99Millis(), "", "");
    section.add(latency);
  }
}
