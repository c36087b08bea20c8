package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Target;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** How soon a watcher receives a put, counted from the call of the put. */
final class WatchesPart {
  private WatchesPart() {}

  /** Writes one key. A put ends when the writer has its answer and the watcher has the change. */
  private record Watched(Target writer, ByteString key, Optional<Watch> watch) implements Target {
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

  static void measure(Testbed testbed, Section section) throws Exception {
    Store store = testbed.cluster().store();
    FlotillaClient reader = testbed.scope().own(FlotillaClient.connect(testbed.cluster().config));
    // The tag puts all three keys into one group.
    List<Store> stores = new ArrayList<>();
    stores.add(
        store.through("no watch", new Watched(store.client(), key("alone"), Optional.empty())));
    for (String name : List.of("a key", "a prefix")) {
      WatchSpec spec =
          name.equals("a key") ? WatchSpec.key(key(name)) : WatchSpec.prefix(key(name));
      Watch watch = testbed.scope().own(reader.watch(spec).join());
      stores.add(store.through(name, new Watched(store.client(), key(name), Optional.of(watch))));
    }
    List<Turns> all = testbed.driver.compare(stores, Load.PUT_ONE, TurnSchedule.ofLatencies(3, 18));
    Table table = new Table("watch of", "p50, ms", "p99, ms", "p50, times a put's");
    for (int i = 1; i < stores.size(); i++) {
      Turns turns = all.get(i);
      table.row(
          stores.get(i).name(),
          turns.p50Millis(),
          turns.p99Millis(),
          turns.over(all.get(0), Turn::p50Millis));
    }
    section.add(table);
  }

  private static ByteString key(String name) {
    return ByteString.copyFromUtf8(name + "{watches}");
  }
}
