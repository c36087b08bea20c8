package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.ScannedStore.key;
import static io.flotilla.shardkv.store.ScannedStore.tenFrom;
import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static io.flotilla.shardkv.store.row.RowKind.DATA;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.Row;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the blocks that a directory of keys spares a scan, and the space that it takes. */
@Tag("slow")
final class DirectoryCostTest {
  private static final int SCANS = 100;

  /** A page of ten fetches one more row, to know whether more follow. */
  private static final int FETCHED = 11;

  @ParameterizedTest
  @CsvSource({"256, 10000", "4096, 10000", "256, 100000", "4096, 100000"})
  void aScanReadsTwoBlocksOfEachLayerAndOneForEachRow(int shards, int keys) throws Exception {
    ScannedStore scene = new ScannedStore(1, /* hasDirectory= */ true, shards, StoreSizes.DEFAULT);
    IntStream.range(0, keys).filter(key -> key % 9 != 0).forEach(scene::put);
    scene.checkpoint();
    IntStream.range(0, keys).filter(key -> key % 9 == 0).forEach(scene::put);
    scene.checkpoint();
    assertThat(scene.manifest().layers()).hasSize(2);

    for (Direction direction : Direction.values()) {
      long before = scene.seams.cache().lookups();
      try (PinnedRows view = scene.store.pin()) {
        for (int from = 20; from < keys; from += keys / SCANS) {
          scene.compare(scene.shards, from, direction);
          assertThat(view.page(scene.shards, tenFrom(from, direction)))
              .isEqualTo(scene.expected(scene.shards, from, direction));
        }
      }
      double blocks = (scene.seams.cache().lookups() - before) / (2.0 * SCANS);
      System.out.println(shards + " shards, " + keys + " keys: " + blocks + " blocks a scan");
      assertThat(blocks).isBetween((double) FETCHED, 2.0 * 2 + FETCHED);
    }
  }

  @Test
  void aLongPageWalksTheShards() throws Exception {
    ScannedStore scene = new ScannedStore(1, /* hasDirectory= */ true, 8, StoreSizes.DEFAULT);
    scene.fill(2_000);
    long before = scene.seams.cache().lookups();
    PageQuery query = new PageQuery(ScannedStore.ALL, 1_000, 1 << 20, 0);
    assertThat(scene.page(scene.shards, query, () -> {}).rows()).hasSize(1_000);
    assertThat(scene.seams.cache().lookups() - before).isLessThan(60);
  }

  /** Only the entries since the last checkpoint are in memory, and no filter of the others. */
  @ParameterizedTest
  @ValueSource(ints = {8_000, 80_000})
  void theHeapDoesNotGrowWithTheKeys(int keys) throws Exception {
    StoreSizes sizes = new StoreSizes(256 << 10, 64 << 10, 0);
    ScannedStore scene = new ScannedStore(1, /* hasDirectory= */ false, 8, sizes);
    scene.fill(keys);
    scene.compare(scene.shards, 0, Direction.FORWARD);
    long filterBytes = scene.seams.cache().filterBytes();

    scene.spareBytes = Long.MAX_VALUE;
    LongSummaryStatistics held = new LongSummaryStatistics();
    scene.await(() -> {
      held.accept(scene.store.stats().overlayBytes());
      return scene.built() == 1;
    });
    scene.compare(scene.shards, 0, Direction.FORWARD);
    long moreFilters = scene.seams.cache().filterBytes() - filterBytes;
    System.out.println(keys + " keys: at most " + held.getMax() + " bytes in memory");
    assertThat(held.getMax()).isLessThan(sizes.memoryBytes());
    assertThat(scene.store.stats().overlayBytes()).isZero();
    assertThat(moreFilters).as("the table that has rows and entries").isLessThan(8 << 10);
  }

  /** Keys and values are random, apart from the start that all keys share. */
  @ParameterizedTest
  @CsvSource({"0, 200, 1, 2.05", "184, 16, 1, 2.05", "8, 8, 100, 1.25", "8, 8, 1000, 1.05"})
  void theFilesGrowByTheKeys(int shared, int random, int valueBytes, double timesMax)
      throws Exception {
    List<Long> sizes = new ArrayList<>();
    for (boolean hasDirectory : List.of(false, true)) {
      ScannedStore scene = new ScannedStore(1, hasDirectory, 20, StoreSizes.DEFAULT);
      ByteString start = bytes("k".repeat(shared));
      for (int row = 0; row < 20_000; row++) {
        scene.store.put(
            scene.shardOf(row),
            DATA,
            start.concat(scene.world.noise(random)),
            Row.of(scene.world.noise(valueBytes), row));
      }
      scene.checkpoint();
      sizes.add(scene.store.stats().diskBytes());
    }
    double times = (double) sizes.get(1) / sizes.get(0);
    System.out.println(
        shared + "+" + random + " and " + valueBytes + " bytes: " + times + " times");
    assertThat(times).isBetween(1.0, timesMax);
  }
}
