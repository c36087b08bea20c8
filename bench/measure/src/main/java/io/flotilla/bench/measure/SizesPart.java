package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.LoadConfig;
import io.flotilla.bench.load.Target;
import io.flotilla.bench.load.Workload;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Puts and gets of larger values, beside those of the usual size. */
final class SizesPart {
  private static final List<Integer> SIZES =
      List.of(LoadConfig.VALUE_BYTES_DEFAULT, 1 << 10, 8 << 10, 64 << 10);
  private static final int KEYS = 2_000;

  private SizesPart() {}

  /** A client with keys of its own, so that each size keeps its values. */
  private record Apart(Target client, ByteString ending) implements Target {
    @Override
    public CompletableFuture<Optional<ByteString>> get(ByteString key) {
      return client.get(key.concat(ending));
    }

    @Override
    public CompletableFuture<Void> put(ByteString key, ByteString value) {
      return client.put(key.concat(ending), value);
    }
  }

  static void measure(Testbed testbed, Section section) throws Exception {
    Store shared = testbed.cluster().store();
    Table table =
        new Table("call", "value bytes", "MB a second", "calls, times those of 128 bytes");
    for (Load load : List.of(Load.PUT_MANY, Load.GET_MANY)) {
      List<Side> sides = new ArrayList<>();
      for (int bytes : SIZES) {
        Apart client = new Apart(shared.client(), ByteString.copyFromUtf8("/" + bytes));
        Store store = shared.through(bytes + " bytes", client);
        Load sized = load.over(testbed.sized(KEYS), bytes);
        if (load.workload() == Workload.PUT) {
          testbed.driver.preload(store, sized);
        }
        sides.add(testbed.driver.side(store, sized));
      }
      List<Turns> all = testbed.driver.compare(sides, TurnSchedule.ofRates(1, 0.4, 20));
      for (int i = 1; i < SIZES.size(); i++) {
        Turns turns = all.get(i);
        table.row(
            load.workload().word(),
            SIZES.get(i),
            turns.rate() * SIZES.get(i) / 1e6,
            turns.over(all.get(0)));
      }
    }
    section.add(table);
  }
}
