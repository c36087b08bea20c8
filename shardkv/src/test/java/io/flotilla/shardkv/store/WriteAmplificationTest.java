package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the bytes that checkpoints and merges write for each byte of random puts. */
@Tag("slow")
final class WriteAmplificationTest {
  private static final Namespace ONE = new Namespace(1, 1);
  private static final int STORES = 4;
  private static final int MEMORY_BYTES = 8 << 20;

  private final StoreWorld world = new StoreWorld(1);
  private final List<SortedFileStore> stores = new ArrayList<>();
  private long index;

  @ParameterizedTest
  @CsvSource({"512, 1, 1.3", "16384, 3, 3.0", "16384, 8, 4.8"})
  void overwritesStayWithinTheirBound(int valueBytes, int timesMemory, double bound)
      throws Exception {
    StoreSeams seams = world.seams(StoreSizes.of(MEMORY_BYTES));
    for (int i = 0; i < STORES; i++) {
      stores.add(SortedFileStore.open(seams, "s" + i));
    }
    world.settle();
    int keys = timesMemory * MEMORY_BYTES / valueBytes;
    for (int key = 0; key < keys; key++) {
      put(key, world.noise(valueBytes));
    }

    long before = world.disk().written();
    SplittableRandom random = new SplittableRandom(1);
    int puts = 6 * MEMORY_BYTES / valueBytes;
    for (int i = 0; i < puts; i++) {
      put(random.nextInt(keys), world.noise(valueBytes));
    }

    assertThat((double) (world.disk().written() - before) / puts / valueBytes)
        .isBetween(1.0, bound);
  }

  private void put(int key, ByteString value) {
    stores
        .get(key % STORES)
        .put(ONE, RowKind.DATA, StoreWorld.bytes("key" + key), Row.of(value, ++index));
    for (SortedFileStore store : stores) {
      if (store.wantsCheckpoint(false)) {
        StoreWorld.begin(store, index, "");
      }
    }
    world.settle();
  }
}
