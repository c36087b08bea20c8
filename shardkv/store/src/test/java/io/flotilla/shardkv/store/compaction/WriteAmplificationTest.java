package io.flotilla.shardkv.store.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.SortedFileStore;
import io.flotilla.shardkv.store.StoreWorld;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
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
  private final BitSet written = new BitSet();
  private long index;

  /** A run must be so long that one merge more or less does not decide it. */
  @ParameterizedTest
  @CsvSource({"512, 1, 6, 1.3", "16384, 3, 18, 3.0", "16384, 8, 6, 4.8"})
  void overwritesStayWithinTheirBound(
      int valueBytes, int timesMemory, int timesWritten, double bound) throws Exception {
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
    int puts = timesWritten * MEMORY_BYTES / valueBytes;
    for (int i = 0; i < puts; i++) {
      put(random.nextInt(keys), world.noise(valueBytes));
    }

    assertThat((double) (world.disk().written() - before) / puts / valueBytes)
        .isBetween(1.0, bound);
  }

  /** A row is written about once more for each fourfold growth, and once for all doublings. */
  @Test
  void theBytesWrittenForANewKeyGrowWithTheLogarithmOfTheStore() throws Exception {
    SortedFileStore store =
        SortedFileStore.open(world.seams(new StoreSizes(1 << 30, 1 << 20, 0)), "s");
    List<Double> times = new ArrayList<>();
    for (int checkpoints = 1; checkpoints <= 96; checkpoints++) {
      for (int row = 0; row < 1_200; row++) {
        Namespace shard = new Namespace(row % 16, 1);
        store.put(shard, RowKind.DATA, world.noise(16), Row.of(world.noise(984), ++index));
      }
      world.checkpoint(store, index, "");
      times.add(world.disk().written() / 1e3 / index);
    }
    assertThat(times.get(95) - times.get(5)).as("%s", times).isBetween(1.0, 2.6);
  }

  @Test
  void briefRowsThatAreGoneLeaveNothingForACheckpoint() throws Exception {
    SortedFileStore store = SortedFileStore.open(world.seams(StoreSizes.of(MEMORY_BYTES)), "s");
    // A first layer, in which the markers of removed rows would have something to hide.
    for (int row = 0; row < 1_000; row++) {
      store.put(ONE, RowKind.SESSION, world.noise(21), Row.of(world.noise(2_000), 0));
    }
    world.checkpoint(store, 1, "");
    long before = world.disk().written();
    for (int row = 0; row < 10_000; row++) {
      ByteString key = world.noise(21);
      store.putBrief(ONE, key, Row.of(world.noise(100), 0));
      store.remove(ONE, RowKind.SESSION, key);
    }
    assertThat(store.stats().overlayBytes()).isZero();
    world.checkpoint(store, 2, "");
    assertThat(world.disk().written() - before).isLessThan(10_000);
  }

  private void put(int key, ByteString value) {
    SortedFileStore owner = stores.get(key % STORES);
    Row row = Row.of(value, ++index);
    if (written.get(key)) {
      owner.overwrite(ONE, StoreWorld.bytes("key" + key), row);
    } else {
      owner.put(ONE, RowKind.DATA, StoreWorld.bytes("key" + key), row);
    }
    written.set(key);
    for (SortedFileStore store : stores) {
      if (store.wantsCheckpoint(false)) {
        StoreWorld.begin(store, index, "");
      }
    }
    world.settle();
  }
}
