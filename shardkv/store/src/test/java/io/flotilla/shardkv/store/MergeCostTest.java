package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.flotilla.base.FeatureLevel;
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

/** Counts the copies of a value that a merge makes. A simulated disk would add its own. */
final class MergeCostTest {
  private static final Namespace SHARD = new Namespace(0, 1);
  private static final int ROWS = 900;
  private static final int VALUE_BYTES = 3_000;

  private final StoreWorld world = new StoreWorld(1);

  /** The block is one copy, and MapDB makes the others. One more would exceed the bound. */
  @Test
  void aMergeDecodesNeitherTheRowsThatItKeepsNorThoseThatItDrops(@TempDir Path directory)
      throws Exception {
    StoreSeams seams =
        new StoreSeams(
            FileDisk.open(directory),
            world.loop,
            world.fileLoop,
            world.readLoop,
            StoreSizes.DEFAULT.compressing(false),
            () -> FeatureLevel.LATEST,
            Meter.NONE);
    KvStore store = SortedFileStore.open(seams, "store");
    put(store, ROWS);
    world.checkpoint(store, 1, "");
    put(store, ROWS / 3);
    world.checkpoint(store, 2, "");
    put(store, ROWS / 3);
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();

    world.checkpoint(store, 3, "");

    double bytes = threads.getCurrentThreadAllocatedBytes() - before;
    assertThat(store.stats().rows()).as("rows in all layers").isEqualTo(ROWS);
    assertThat(bytes / ROWS / VALUE_BYTES).isLessThan(4.9);
  }

  private void put(KvStore store, int rows) {
    for (int row = 0; row < rows; row++) {
      store.put(SHARD, RowKind.DATA, ScannedStore.key(row), Row.of(world.noise(VALUE_BYTES), row));
    }
  }
}
