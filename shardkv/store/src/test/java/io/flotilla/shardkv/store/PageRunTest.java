package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.checkpoint.ManifestFile;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A page takes several steps, and the store goes on between them. */
final class PageRunTest {
  private static final Namespace SHARD = new Namespace(0, 1);
  private static final PageQuery ALL =
      new PageQuery(KeyRange.ofPrefix(ByteString.EMPTY), 10, 1 << 20, Long.MAX_VALUE);

  private final StoreWorld world = new StoreWorld(1);
  private final List<String> values = new ArrayList<>();

  /**
   * Each page starts when the last has ended, so that one of them spans the end of the checkpoint.
   */
  @Test
  void pageThatACheckpointOvertakesShowsTheRowsThatLeftMemory() throws Exception {
    SortedFileStore store = StoreScript.open(world, "s");
    store.put(SHARD, RowKind.DATA, bytes("k"), Row.of(bytes("old"), 1));
    world.checkpoint(store, 1, "");
    store.put(SHARD, RowKind.DATA, bytes("k"), Row.of(bytes("new"), 2));

    StoreWorld.Answer checkpoint = StoreWorld.begin(store, 2, "");
    int pages = 0;
    while (!checkpoint.isDurable) {
      if (values.size() == pages) {
        assertThat(store.page(List.of(SHARD), ALL, new Reader())).isTrue();
        pages++;
      }
      world.simulation.step();
    }
    world.settle();

    assertThat(values).hasSize(pages).containsOnly("new");
    store.close();
  }

  @Test
  void manyScansHaveTheLayersMergedButAFewDoNot() throws Exception {
    SortedFileStore store = SortedFileStore.open(world.seams(StoreSizes.DEFAULT), "s");
    for (int row = 0; row < 10_000; row++) {
      store.put(SHARD, RowKind.DATA, bytes("k" + row), Row.of(world.noise(200), 1));
    }
    world.checkpoint(store, 1, "");
    store.put(SHARD, RowKind.DATA, bytes("k"), Row.of(bytes("new"), 2));
    world.checkpoint(store, 2, "");

    int scans = 0;
    while (scans < 10_000 && ManifestFile.inForce(world.disk(), "s").read().layers().size() > 1) {
      store.page(List.of(SHARD), ALL, new Reader());
      world.simulation.runFor(10_000_000);
      scans++;
    }

    assertThat(scans).isBetween(6_000, 7_500);
    assertThat(StoreWorld.rows(store)).hasSize(10_001);
  }

  private final class Reader implements KvStore.PageReader {
    @Override
    public void found(List<PageRow> page, boolean hasMore) {
      page.forEach(row -> values.add(row.row().value().toStringUtf8()));
    }

    @Override
    public void lost() {
      throw new AssertionError("the store is whole");
    }
  }
}
