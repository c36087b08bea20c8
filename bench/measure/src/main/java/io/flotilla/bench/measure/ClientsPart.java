package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Protocol;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.function.IntFunction;

/** A thousand clients with one call each, so that nothing can be batched. */
final class ClientsPart {
  private static final int CLIENTS = 1_000;
  private static final int CONNECTING_MAX = 8;
  private static final int SERVERS = 3;

  private ClientsPart() {}

  static void measure(Testbed testbed, Section section) throws Exception {
    int count = testbed.sized(CLIENTS);
    List<Store> stores =
        List.of(
            testbed.cluster().connect(testbed.scope(), "Flotilla", Protocol.LIBRARY, count),
            Peers.etcd(testbed, testbed.scope(), count));
    for (Store store : stores) {
      testbed.driver.preload(store, Load.PUT_MANY);
      testbed.scope().await("all clients are connected", () -> areConnected(store));
    }
    section.add(PeersPart.rates(testbed, stores, count, 20));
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
