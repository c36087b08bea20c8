package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Protocol;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;

/** A thousand clients with one call each, so that nothing can be batched. */
final class ClientsPart {
  private static final int CLIENTS = 1_000;
  private static final int CONNECTING_MAX = 8;
  private static final int SERVERS = 3;

  private ClientsPart() {}

  static void measure(Lab lab, Section section) throws Exception {
    int count = lab.sized(CLIENTS);
    Cluster cluster = lab.cluster();
    lab.driver.warm(cluster.store, List.of(Load.PUT_MANY, Load.GET_MANY));
    Store library = cluster.connect(lab.site(), "Flotilla, library", Protocol.LIBRARY, count);
    Store unary = cluster.connect(lab.site(), "Flotilla, unary gRPC", Protocol.UNARY, count);
    Store etcd = Peers.etcd(lab, lab.site(), count);
    Store previous = previous(lab, count);
    Store bare = BareClient.start(lab.site(), count);
    List<Store> stores = List.of(library, unary, previous, etcd);
    for (Store store : stores) {
      lab.site().await("all clients are connected", () -> areConnected(store));
    }
    cluster.spreadLeaders();
    Load put = Load.of(Workload.PUT, count);
    Load get = Load.of(Workload.GET, count);
    List<Driver.Trial> trials = Driver.trials(stores, List.of(put, get));
    trials.add(new Driver.Trial(bare, get));
    Results results = lab.driver.compare(trials);
    section.add(results.throughput(stores, put, get));
    Table costs = new Table("CPU of one call", "Flotilla, library, µs", "against", "µs", "ratio");
    for (Store other : List.of(bare, etcd)) {
      Load load = other.equals(bare) ? get : put;
      Sample ours = results.of(library, load).serverCpu();
      Sample theirs = results.of(other, load).serverCpu();
      costs.row(
          "servers, " + load.workload().word(),
          ours.median(),
          other.name(),
          theirs.median(),
          ours.over(theirs));
    }
    for (Load load : List.of(get, put)) {
      Sample ours = results.of(library, load).clientCpu();
      Sample theirs = results.of(previous, load).clientCpu();
      costs.row(
          "client, " + load.workload().word(),
          ours.median(),
          previous.name(),
          theirs.median(),
          ours.over(theirs));
    }
    section.add(costs);
  }

  /** A cluster of the previous release, called through that release's library. */
  private static Store previous(Lab lab, int count) throws Exception {
    Release release = Release.previous(lab);
    Cluster cluster = new Cluster(lab.site(), "previous", release, false);
    Class<?> calls = release.load(CrowdCalls.class);
    List<Target> clients = new ArrayList<>();
    while (clients.size() < count) {
      clients.add(
          lab.site().own(new IsolatedClient(calls, String.join(",", cluster.config.endpoints()))));
    }
    return new Store("Flotilla " + release.version(lab.site()), cluster.servers, clients);
  }

  /**
   * Lets each client call every server, a few at a time. Thousands of connections that start at
   * once can outlast a deadline or cause elections, and that must be over before the load begins.
   */
  private static boolean areConnected(Store store) {
    int count = store.clients().size();
    IntFunction<ByteString> key = call -> ByteString.copyFromUtf8("key" + call);
    try {
      Driver.fill(
          2 * SERVERS * count,
          CONNECTING_MAX,
          call -> store.clients().get(call % count).get(key.apply(call)));
      return true;
    } catch (CompletionException early) {
      Text.say("The clients are still connecting: %s", Text.reason(early));
      return false;
    }
  }
}
