package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Workload;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Transaction;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** What the ten orders of one user cost: below a plain prefix, below a hash tag, and in etcd. */
record UserOrders(Testbed testbed, Servers cluster, RatioTable rows, int users) {
  private static final int ORDERS = 10;
  private static final int ORDER_BYTES = 128;

  /** The later orders of each user stay in memory. */
  private static final int ORDERS_IN_FILES = 8;

  private static final int OUTSTANDING = 4_096;
  private static final int TRANSACTION_PUTS = 100;
  private static final Load SCANS = Load.of(Workload.GET, 16);

  void fill() {
    write(0, ORDERS_IN_FILES * users);
  }

  void compare() throws Exception {
    write(ORDERS_IN_FILES * users, ORDERS * users);
    ProcessScope scope = testbed.scope().child();
    try {
      List<Store> stores =
          List.of(
              reader("a prefix", cluster.store(), UserOrders::plain),
              reader("a tag", cluster.store(), UserOrders::tagged),
              reader(Peers.ETCD, filledEtcd(scope), UserOrders::plain));
      List<Turns> all = testbed.driver.compare(stores, SCANS, TurnSchedule.ofRates(14, 0.4, 45));
      String name = "ten rows of a prefix without a tag";
      rows.add(name, "with a tag", RatioTable.CPU, all.get(0), all.get(1));
      rows.add(name, Peers.ETCD, RatioTable.RATE, all.get(0), all.get(2));
    } finally {
      scope.clear();
    }
  }

  private void write(int from, int to) {
    FlotillaClient client = cluster.client;
    for (IntFunction<String> prefix :
        List.<IntFunction<String>>of(UserOrders::plain, UserOrders::tagged)) {
      Driver.fill(
          to - from,
          OUTSTANDING,
          i -> client.put(key(prefix, from + i), Driver.value(ORDER_BYTES, i)));
    }
  }

  private Store filledEtcd(ProcessScope scope) throws Exception {
    Store etcd = Peers.etcd(testbed, scope, 1);
    Driver.fill(
        ORDERS * users / TRANSACTION_PUTS,
        OUTSTANDING / TRANSACTION_PUTS,
        call -> {
          var puts =
              IntStream.range(call * TRANSACTION_PUTS, (call + 1) * TRANSACTION_PUTS)
                  .mapToObj(
                      row ->
                          Transaction.put(
                              key(UserOrders::plain, row), Driver.value(ORDER_BYTES, row)))
                  .toList();
          return etcd.client().transact(Transaction.always().then(puts));
        });
    Peers.prepareReads(etcd);
    return etcd;
  }

  /** Its limit is above the ten rows, so each store must find the end of the prefix. */
  private Store reader(String name, Store store, IntFunction<String> prefix) {
    Supplier<ByteString> any =
        () -> ByteString.copyFromUtf8(prefix.apply(ThreadLocalRandom.current().nextInt(users)));
    return PrefixReader.of(name, store, any, 10 * ORDERS, ORDERS);
  }

  /** The rows are numbered so that all users get their first order before any gets its second. */
  private ByteString key(IntFunction<String> prefix, int row) {
    return ByteString.copyFromUtf8(prefix.apply(row % users) + "order/" + row / users);
  }

  private static String plain(int user) {
    return "user/" + user + "/";
  }

  private static String tagged(int user) {
    return "{user/" + user + "}/";
  }
}
