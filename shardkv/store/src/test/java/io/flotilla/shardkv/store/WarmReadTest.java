package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lookups go to the read loop only until the files have proved to be in memory. */
final class WarmReadTest {
  private static final Namespace SHARD = new Namespace(1, 1);
  private static final int COLD_LOOKUPS = 50;
  private static final int LARGE = 199;

  private final StoreWorld world = new StoreWorld(1);
  private final List<Long> versions = new ArrayList<>();
  private SortedFileStore store;

  @BeforeEach
  void reopenAStoreOfSmallRows() throws Exception {
    reopenAFilledStore("small", 99);
  }

  private void reopenAFilledStore(String directory, int valueBytes) throws Exception {
    store = SortedFileStore.open(world.seams(StoreSizes.DEFAULT), directory);
    for (int i = 0; i <= LARGE; i++) {
      store.put(
          SHARD,
          RowKind.DATA,
          row(i).key(),
          Row.of(world.noise(i == LARGE ? 9_000 : valueBytes), i));
    }
    world.checkpoint(store, 1, "");
    store.close();
    store =
        SortedFileStore.open(world.seams(StoreSizes.DEFAULT.warmAfter(COLD_LOOKUPS)), directory);
  }

  @Test
  void getsAreAnsweredAtOnceAfterTheColdOnes() {
    int handedOver = 0;
    for (int i = 0; i < LARGE; i++) {
      handedOver += isAnsweredAtOnce(i) ? 0 : 1;
    }

    assertThat(handedOver).isBetween(COLD_LOOKUPS - 1, COLD_LOOKUPS);
    assertThat(isAnsweredAtOnce(LARGE)).as("a large value").isFalse();
  }

  @Test
  void getsAmongRowsOfAKilobyteStayOnTheReadLoop() throws Exception {
    store.close();
    reopenAFilledStore("documents", 1_000);

    for (int i = 0; i < LARGE; i++) {
      assertThat(isAnsweredAtOnce(i)).isFalse();
    }
  }

  @Test
  void writesWaitOnlyForLargeValuesOnceTheFilesAreWarm() throws Exception {
    assertThat(store.fetch(List.of(), List.of(row(100)), () -> {})).isTrue();
    for (int i = 0; i < COLD_LOOKUPS; i++) {
      isAnsweredAtOnce(i);
    }

    assertThat(store.fetch(List.of(row(101)), List.of(row(102), row(LARGE)), () -> {})).isFalse();
    assertThat(store.head(SHARD, row(102).key()).orElseThrow().counter()).isEqualTo(102);
    assertThat(store.fetch(List.of(row(LARGE)), List.of(), () -> {})).isTrue();
  }

  private boolean isAnsweredAtOnce(int number) {
    versions.clear();
    store.read(
        SHARD,
        RowKind.DATA,
        row(number).key(),
        new KvStore.RowReader() {
          @Override
          public void found(Optional<Row> row) {
            versions.add(row.orElseThrow().counter());
          }

          @Override
          public void lost() {}
        });
    boolean isAnswered = !versions.isEmpty();
    world.simulation.runFor(1_000_000);
    assertThat(versions).containsExactly((long) number);
    return isAnswered;
  }

  private static RowKey row(int number) {
    return new RowKey(SHARD, RowKind.DATA, bytes("key" + number));
  }
}
