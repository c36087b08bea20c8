package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.KeyNames;
import io.flotilla.bench.load.LoadConfig;
import io.flotilla.bench.load.Target;
import io.flotilla.client.Transaction;
import java.io.File;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * What it took to write all keys of the large store, in their order. The bytes are those of one
 * server, with its log.
 */
record Filling(double rate, double diskMegabytes, double writtenMegabytes) {
  static final Filling FAILED = new Filling(Double.NaN, Double.NaN, Double.NaN);

  private static final KeyNames NAMES = new KeyNames(LoadConfig.KEY_BYTES_DEFAULT);
  private static final int OUTSTANDING = 2_000;

  /** By default, etcd takes at most 128 operations in a transaction. */
  private static final int TRANSACTION_PUTS = 100;

  private static final int REST_SECONDS_MAX = 15;

  /**
   * @param site holds only this store
   */
  static Filling of(Lab lab, Site site, Store store) throws Exception {
    Text.say("loading %s with %,d keys", store.name(), lab.keys);
    Target client = store.clients().get(0);
    // Single puts would take etcd a quarter of an hour.
    int step = store.name().equals(Peers.ETCD) ? TRANSACTION_PUTS : 1;
    IntFunction<CompletableFuture<Void>> call =
        i ->
            step == 1
                ? client.put(key(i), value(i))
                : putAll(client, i * step, Math.min(lab.keys, (i + 1) * step));
    site.run("sync", "sync");
    long written = Linux.diskWrittenBytes();
    long start = System.nanoTime();
    // One election among so many puts must not cost all figures of the store.
    Driver.fill(
        (lab.keys + step - 1) / step,
        OUTSTANDING / step,
        i -> call.apply(i).exceptionallyCompose(failure -> call.apply(i)));
    double rate = lab.keys / Driver.secondsSince(start);
    lab.driver.rest(store, REST_SECONDS_MAX);
    site.run("sync", "sync");
    File directory = site.directory("").toFile();
    double each = 1e6 * store.servers().size();
    Filling filling =
        new Filling(
            rate, Linux.bytesIn(directory) / each, (Linux.diskWrittenBytes() - written) / each);
    Text.say(
        "%s took %,.0f keys a second; a server holds %,.0f MB and wrote %,.0f MB",
        store.name(), rate, filling.diskMegabytes, filling.writtenMegabytes);
    return filling;
  }

  static ByteString key(int number) {
    return NAMES.key(number);
  }

  static ByteString value(int number) {
    return Driver.value(LoadConfig.VALUE_BYTES_DEFAULT, number);
  }

  private static CompletableFuture<Void> putAll(Target client, int from, int to) {
    var puts = IntStream.range(from, to).mapToObj(i -> Transaction.put(key(i), value(i))).toList();
    return client.transact(Transaction.always().then(puts)).thenAccept(done -> {});
  }
}
