package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.base.Meter;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store in real, mapped files. */
@Tag("process")
final class RealDiskStoreTest extends KvStoreContract {
  @TempDir Path directory;

  @Override
  KvStore open(String name) throws Exception {
    return SortedFileStore.open(
        new StoreSeams(
            FileDisk.open(directory),
            world.loop,
            world.fileLoop,
            world.readLoop,
            StoreSizes.DEFAULT,
            Meter.NONE),
        "groups/" + name);
  }

  /** The pages of a truncated file fail as bad sectors do. */
  @Test
  void anUnreadableMappedPageIsDamageForReadsScansAndSnapshots() throws Exception {
    put(ONE, "a", "1");
    world.checkpoint(store, 1, "");
    store.close();
    store = open("one");
    for (int warmUp = 0; warmUp < 20_000; warmUp++) {
      assertThat(get(ONE, "a")).isEqualTo("1");
    }
    List<StoreDamage> reported = new ArrayList<>();
    store.onDamage(reported::add);
    String table = "groups/one/sorted-1.sdb";
    try (DiskFile file = FileDisk.open(directory).open(table)) {
      file.truncate(0);
    }

    assertThatThrownBy(() -> get(ONE, "a")).isInstanceOf(StoreDamage.class);
    assertThatThrownBy(() -> StoreWorld.rows(store)).isInstanceOf(StoreDamage.class);
    try (SnapshotSource source = store.openSnapshot()) {
      assertThatThrownBy(() -> source.read(source.length() - 100, 100))
          .isInstanceOf(DiskException.Broken.class);
    }
    world.simulation.runFor(1_000_000_000L);
    assertThat(reported).extracting(StoreDamage::file).containsExactly(table);
  }

  /** It must not wait for the mapping to be garbage collected. */
  @Test
  void theSpaceOfReplacedFilesComesBackAtOnce() throws Exception {
    put(ONE, "a", "1");
    world.checkpoint(store, 1, "");
    Path table = directory.resolve("groups/one/sorted-1.sdb");
    try (FileChannel sameFile = FileChannel.open(table)) {
      assertThat(sameFile.size()).isPositive();
      put(ONE, "a", "2");
      world.checkpoint(store, 2, "");
      assertThat(table).doesNotExist();
      assertThat(sameFile.size()).isZero();
    }
    assertThat(get(ONE, "a")).isEqualTo("2");
  }
}
