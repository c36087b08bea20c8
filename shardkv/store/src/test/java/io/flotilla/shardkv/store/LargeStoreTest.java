package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static io.flotilla.shardkv.store.row.RowKind.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.StoreDamage;
import io.flotilla.sim.IoKind;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A store of many tables: what its start and its merges cost, and a merge that stops halfway. */
@Tag("slow")
final class LargeStoreTest {
  private static final int SHARDS = 12;
  private static final long WEEK_NANOS = 7 * 24 * 3_600_000_000_000L;
  private static final int ROWS = 150;
  private static final StoreSizes SIZES = new StoreSizes(1 << 30, 128 << 10, 0);

  private final StoreWorld world = new StoreWorld(1);
  private final TreeMap<RowKey, Row> model = new TreeMap<>();
  private StoreSeams seams = world.seams(SIZES);
  private SortedFileStore store;
  private long index;

  @BeforeEach
  void fill() throws Exception {
    store = SortedFileStore.open(seams, "s");
    change(1);
    world.checkpoint(store, ++index, "");
  }

  @Test
  void aStartReadsNoTable() throws Exception {
    for (String file : world.disk().files()) {
      if (!file.endsWith("MANIFEST")) {
        world.disk().flipBit(file, 8_000);
      }
    }

    assertThat(SortedFileStore.open(seams, "s").recovered()).isEqualTo(StoreWorld.header(1));
  }

  @Test
  void rowsThatAreReadOftenAreCachedAndMostOthersAreNot() throws Exception {
    store = SortedFileStore.open(seams, "s");
    List<RowKey> keys = List.copyOf(model.keySet());

    keys.subList(0, 700).forEach(this::read);
    Collections.nCopies(10, keys.get(700)).forEach(this::read);

    assertThat(keys.subList(0, 700)).filteredOn(this::isCached).hasSize(100);
    assertThat(isCached(keys.get(700))).isTrue();
  }

  @Test
  void aMergeNeedsSpareSpaceForOneStep() throws Exception {
    long once = world.disk().used();
    change(1);
    world.disk().capacity(2 * once + once / 2);

    world.checkpoint(store, ++index, "");

    assertThat(world.simulation.meter().counted("flotilla_store_merge_seconds")).isEqualTo(1);
    assertThat(world.disk().used()).isLessThan(once * 5 / 4);
    assertThat(StoreWorld.rows(store).equals(model)).isTrue();
  }

  @Test
  void aMergeThatStopsBetweenStepsBringsNoRemovedRowBack() throws Exception {
    for (int commits = 2; commits <= 4; commits++) {
      change(commits);
      world.disk().fail(IoKind.DIR_SYNC, 2 * commits + 1);
      world.checkpoint(store, ++index, "");
      assertThat(StoreWorld.rows(store).equals(model)).isTrue();

      world.node.crash(true);
      world.restart();
      seams = world.seams(SIZES);
      store = SortedFileStore.open(seams, "s");
      assertThat(StoreWorld.rows(store).equals(model)).isTrue();
    }
    assertThat(world.simulation.meter().counted("flotilla_store_merge_failures_total"))
        .isPositive();
  }

  @Test
  void aDiskThatFillsInMidMergeKeepsAllRowsAndALaterMergeEnds() throws Exception {
    long once = world.disk().used();
    change(1);
    StoreWorld.Answer answer = StoreWorld.begin(store, ++index, "");
    world.simulation.runUntil(() -> answer.isDurable, WEEK_NANOS);
    long twice = world.disk().used();
    world.simulation.runUntil(() -> world.disk().used() < twice, WEEK_NANOS);
    // The second step has found room, which another program then takes.
    long afterAStep = world.disk().used();
    world.disk().capacity(afterAStep + (200 << 10));
    world.settle();

    assertThat(world.simulation.meter().counted("flotilla_store_merge_failures_total")).isOne();
    assertThat(world.disk().used()).isBetween(once * 5 / 4, afterAStep);
    assertThat(StoreWorld.rows(store).equals(model)).isTrue();
    world.disk().capacity(4 * once);
    change(1);
    world.checkpoint(store, ++index, "");
    assertThat(world.disk().used()).isLessThan(once * 5 / 4);
    assertThat(StoreWorld.rows(SortedFileStore.open(seams, "s")).equals(model)).isTrue();
  }

  /** The places are in the index of the first page, in a block, and in the filter. */
  @ParameterizedTest
  @ValueSource(ints = {75, 8_000, -20})
  void aFlippedBitThatIsFirstReadAfterAWeekIsNotServed(int offset) throws Exception {
    String file = "s/sorted-1.sdb";
    world.disk().flipBit(file, 8 * Math.floorMod(offset, world.disk().length(file)));
    store = SortedFileStore.open(seams, "s");
    world.simulation.runFor(WEEK_NANOS);

    assertThatThrownBy(
            () -> {
              for (RowKey key : model.keySet()) {
                assertThat(store.get(key.namespace(), DATA, key.key())).contains(model.get(key));
              }
            })
        .isInstanceOf(StoreDamage.class)
        .hasMessageContaining(file);
  }

  @Test
  void theFiltersOfReplacedTablesAndClosedStoresLeaveTheBudget() {
    long once = seams.cache().filterBytes();
    change(1);
    world.checkpoint(store, ++index, "");
    assertThat(seams.cache().filterBytes()).isBetween(once / 2, once * 3 / 2);

    store.close();
    world.settle();

    assertThat(seams.cache().filterBytes()).isZero();
  }

  private void read(RowKey key) {
    store.read(
        key.namespace(),
        DATA,
        key.key(),
        new KvStore.RowReader() {
          @Override
          public void found(Optional<Row> row) {
            assertThat(row).contains(model.get(key));
          }

          @Override
          public void lost() {
            throw new AssertionError("lost " + key);
          }
        });
    world.settle();
  }

  private boolean isCached(RowKey key) {
    return !store.fetch(List.of(key), List.of(), () -> {});
  }

  /** Writes every so-manyth row anew, and removes the others. */
  private void change(int stride) {
    for (int shard = 0; shard < SHARDS; shard++) {
      for (int i = 0; i < ROWS; i++) {
        RowKey key = new RowKey(new Namespace(shard, 1), DATA, bytes("key" + i));
        if (i % stride == 0) {
          model.put(key, Row.of(world.noise(1_000), index));
          store.put(key.namespace(), DATA, key.key(), model.get(key));
        } else {
          model.remove(key);
          store.remove(key.namespace(), DATA, key.key());
        }
      }
    }
  }
}
