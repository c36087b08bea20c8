package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.flotilla.base.Meter;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the bytes that a merge allocates. A simulated disk would add its own. */
final class MergeCostTest {
  private static final Namespace SHARD = new Namespace(0, 1);
  private static final int ROWS = 900;
  private static final int VALUE_BYTES = 3_000;
  private static final int SMALL_ROWS = 30_000;
  private static final int SMALL_BYTES = 64;

  private final StoreWorld world = new StoreWorld(1);

  /** MapDB makes one copy, and the rest are buffers. One more copy would exceed the bound. */
  @Test
  void aMergeDecodesNeitherTheRowsThatItKeepsNorThoseThatItDrops(@TempDir Path directory)
      throws Exception {
    KvStore store = open(directory);
    put(store, ROWS);
    world.checkpoint(store, 1, "");
    put(store, ROWS / 3);
    world.checkpoint(store, 2, "");
    put(store, ROWS / 3);

    double bytes = allocatedByCheckpoint(store, 3);

    assertThat(store.stats().rows()).as("rows in all layers").isEqualTo(ROWS);
    assertThat(bytes / ROWS / VALUE_BYTES).isLessThan(2.2);
  }

  /** Objects for the key and the row of each entry would cost several times the bound. */
  @Test
  void aMergeMakesNoObjectsForAPlainRow(@TempDir Path directory) throws Exception {
    KvStore store = open(directory);
    putSmall(store, SMALL_ROWS);
    world.checkpoint(store, 1, "");
    putSmall(store, SMALL_ROWS / 3);
    world.checkpoint(store, 2, "");
    putSmall(store, SMALL_ROWS / 3);

    double bytes = allocatedByCheckpoint(store, 3);

    assertThat(store.stats().rows()).as("rows in all layers").isEqualTo(SMALL_ROWS);
    assertThat(bytes / SMALL_ROWS).isLessThan(480);
  }

  private KvStore open(Path directory) throws Exception {
    return SortedFileStore.open(
        new StoreSeams(
            FileDisk.open(directory),
            world.loop,
            world.fileLoop,
            world.readLoop,
            StoreSizes.DEFAULT.compressing(false),
            Meter.NONE),
        "store");
  }

  private long allocatedByCheckpoint(KvStore store, long index) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    world.checkpoint(store, index, "");
    return threads.getCurrentThreadAllocatedBytes() - before;
  }

  private void putSmall(KvStore store, int rows) {
    for (int row = 0; row < rows; row++) {
      store.put(SHARD, RowKind.DATA, ScannedStore.key(row), Row.of(world.noise(SMALL_BYTES), row));
    }
  }

  private void put(KvStore store, int rows) {
    for (int row = 0; row < rows; row++) {
      store.put(SHARD, RowKind.DATA, ScannedStore.key(row), Row.of(world.noise(VALUE_BYTES), row));
    }
  }
}
