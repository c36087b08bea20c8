package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** How soon a watcher receives a put, counted from the call of the put. */
final class WatchesPart {
  private static final Load PUT = Load.PUT_ONE_KEY;

  private WatchesPart() {}

  /** Writes one key. A put ends when the writer has its answer and the watcher has the change. */
  private record Watched(FlotillaClient writer, ByteString key, Optional<Watch> watch)
      implements Target {
    @Override
    public CompletableFuture<Optional<ByteString>> get(ByteString ignored) {
      return writer.get(key);
    }

    @Override
    public CompletableFuture<Void> put(ByteString ignored, ByteString value) {
      CompletableFuture<Void> put = writer.put(key, value);
      return watch.map(open -> open.next().thenCompose(changes -> put)).orElse(put);
    }
  }

  static void measure(Lab lab, Section section) throws Exception {
    Cluster cluster = lab.cluster();
    // Single calls are too few to get the code of a put compiled.
    lab.driver.warm(cluster.store, List.of(Load.of(Workload.PUT, 8)));
    FlotillaClient reader = lab.site().own(FlotillaClient.connect(cluster.config));
    // The tag puts all three keys into one group.
    Store alone =
        cluster.store.through(
            "no watch", new Watched(cluster.client, key("alone"), Optional.empty()));
    List<Store> stores = new ArrayList<>(List.of(alone));
    for (String name : List.of("a key", "a prefix")) {
      WatchSpec spec =
          name.equals("a key") ? WatchSpec.key(key(name)) : WatchSpec.prefix(key(name));
      Watch watch = lab.site().own(reader.watch(spec).join());
      stores.add(
          cluster.store.through(name, new Watched(cluster.client, key(name), Optional.of(watch))));
    }
    Results results = lab.driver.compare(Driver.trials(stores, List.of(PUT)));

    Turns put = results.of(alone, PUT);
    Table table =
        new Table("watch of", "p50, ms", "times a put's p50", "p99, ms", "times a put's p99");
    for (Store store : stores.subList(1, stores.size())) {
      Sample p50 = results.of(store, PUT).p50s();
      Sample p99 = results.of(store, PUT).p99s();
      table.row(
          store.name(), p50.median(), p50.over(put.p50s()), p99.median(), p99.over(put.p99s()));
    }
    section.add(table);
  }

  private static ByteString key(String name) {
    return ByteString.copyFromUtf8(name + "{watches}");
  }
}
