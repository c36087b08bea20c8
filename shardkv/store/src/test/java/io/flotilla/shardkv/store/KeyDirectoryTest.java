package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.ScannedStore.SECOND;
import static io.flotilla.shardkv.store.ScannedStore.key;
import static io.flotilla.shardkv.store.ScannedStore.tenFrom;
import static io.flotilla.shardkv.store.row.Direction.BACKWARD;
import static io.flotilla.shardkv.store.row.Direction.FORWARD;
import static io.flotilla.shardkv.store.row.RowKind.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.DirectoryEntries;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pages are the same with and without a directory of keys, whatever happens to it. */
final class KeyDirectoryTest {
  /** The entries of a few thousand keys fill this memory several times. */
  private static final StoreSizes SMALL = new StoreSizes(256 << 10, 64 << 10, 0);

  private static ScannedStore filled(boolean hasDirectory, int keys) throws Exception {
    ScannedStore scene = new ScannedStore(1, hasDirectory, 8, SMALL);
    scene.fill(keys);
    return scene;
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  @Tag("seeds")
  void anOldStoreScansEquallyBeforeDuringAndAfterTheBuildingWithKills(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    ScannedStore scene =
        new ScannedStore(seed, /* hasDirectory= */ false, 8, SMALL.warmAfter(seed % 2 * 1_000_000));
    scene.fill(12_000);
    for (int step = 0; step < 50; step++) {
      disturb(scene, random);
    }
    assertThat(scene.filedEntries()).isZero();

    scene.spareBytes = Long.MAX_VALUE;
    int killsInBetween = 0;
    for (int step = 0; step < 600; step++) {
      if (step % 12 == 0) {
        scene.kill(random.nextBoolean());
        long entries = scene.filedEntries();
        killsInBetween += entries > 0 && entries < scene.rows.size() ? 1 : 0;
      }
      disturb(scene, random);
    }
    assertThat(killsInBetween).isPositive();
    scene.checkpoint();
    scene.world.settle();
    assertThat(scene.filedEntries()).isGreaterThan(scene.rows.size());
    assertThat(scene.areListed()).isTrue();
    scene.compareAll();
  }

  private static void disturb(ScannedStore scene, SplittableRandom random) {
    int number = random.nextInt(13_000);
    int dice = random.nextInt(100);
    if (dice < 40) {
      IntStream.range(number, number + 5).forEach(scene::put);
    } else if (dice < 55) {
      IntStream.range(number, number + random.nextInt(60)).forEach(scene::remove);
    } else if (dice < 57) {
      scene.leaveAndReturn(number % 8);
    } else if (dice < 60 || scene.store.wantsCheckpoint(false)) {
      scene.beginCheckpoint();
    }
    if (random.nextInt(10) == 0) {
      // A longer pause could let the whole building pass between two kills.
      scene.world.simulation.runUntil(() -> scene.store.checkpointsBegun() > 0, SECOND);
    }
    scene.world.simulation.runFor(random.nextLong(2_000_000));
    scene.compare(scene.shards, number, FORWARD);
    scene.compare(scene.shards.subList(random.nextInt(7), 8), number + 20, BACKWARD);
  }

  @Test
  void anIdleStoreBuildsWithinItsMemoryOnceItHasTheSpace() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ false, 8_000);
    scene.spareBytes = 500_000;
    scene.world.simulation.runFor(30 * SECOND);
    assertThat(scene.filedEntries()).isZero();
    assertThat(scene.missing()).isOne();

    scene.seams.space().spareBytesFrom(() -> 5_000_000);
    scene.await(() -> {
      assertThat(scene.store.stats().overlayBytes()).isLessThan(SMALL.memoryBytes());
      return scene.built() == 1;
    });
    assertThat(scene.areListed()).isTrue();
    assertThat(scene.missing()).isZero();
  }

  @Test
  void aClosedStoreMissesNoDirectory() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ false, 10);
    scene.store.close();
    assertThat(scene.missing()).isZero();
    scene.world.simulation.runFor(30 * SECOND);
    assertThat(scene.missing()).isZero();
  }

  @Test
  void theBuilderWritesNoRowUnderAnOldPosition() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ false, 100);
    scene.put(100);
    scene.spareBytes = Long.MAX_VALUE;
    scene.world.simulation.runFor(15 * SECOND);
    scene.kill(false);
    assertThat(scene.store.get(scene.shardOf(100), DATA, key(100))).isEmpty();
  }

  @Test
  void aRowThatAnEarlierCheckpointLeavesInMemoryIsListed() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ false, 100);
    scene.kill(false);
    scene.spareBytes = Long.MAX_VALUE;
    scene.put(100);
    scene.beginCheckpoint();
    scene.put(101);
    scene.world.simulation.runFor(5 * SECOND);
    scene.checkpoint();
    scene.await(() -> scene.built() == 1);
    scene.compareAll();
  }

  @Test
  void aShardThatReturnsDuringTheBuildingKeepsItsEntries() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ false, 100);
    scene.spareBytes = Long.MAX_VALUE;
    scene.await(() -> scene.store.checkpointsBegun() == 1);
    scene.leaveAndReturn(3);
    scene.world.simulation.runFor(5 * SECOND);
    scene.checkpoint();
    assertThat(scene.built()).isOne();
    scene.compareAll();
  }

  @Test
  void aSliceThatACheckpointHasOvertakenIsReadAgain() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ false, 100);
    scene.spareBytes = Long.MAX_VALUE;
    scene.await(() -> scene.store.checkpointsBegun() == 1);
    scene.world.node.occupy(scene.world.readLoop, 3 * SECOND);
    scene.world.simulation.runFor(SECOND);
    scene.leaveAndReturn(0);
    scene.checkpoint();

    scene.await(() -> scene.built() == 1);
    scene.compareAll();
  }

  @Test
  void writesBeforeTheMarkIsReadAreListed() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ true, 100);

    scene.kill(false);
    scene.put(100);
    scene.checkpoint();
    assertThat(scene.filedEntries()).isGreaterThan(101);
    scene.compareAll();
  }

  @Test
  void aSnapshotWithoutADirectoryGetsOne() throws Exception {
    ScannedStore sender = filled(/* hasDirectory= */ false, 200);
    ScannedStore scene = filled(/* hasDirectory= */ true, 10);
    assertThat(StoreWorld.send(sender.store, scene.store, 50_000)).isTrue();
    scene.store.restored();
    scene.rows.putAll(sender.rows);
    scene.compareAll();
    scene.await(() -> scene.built() == 1);
    scene.compareAll();
  }

  @Test
  void pagesShowTheNewestRowsOfTheAskedShards() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ true, 100);
    IntStream.range(90, 120).forEach(scene::put);
    scene.remove(92);
    scene.compareAll();
    scene.compare(scene.shards.subList(0, 5), 88, FORWARD);
  }

  @Test
  void aWrongDirectoryIsLeftAtOnceAndRebuilt() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ true, 100);
    scene.store.remove(DirectoryEntries.NAMESPACE, DATA, key(5));
    scene.checkpoint();
    PinnedRows.Page right = scene.expected(scene.shards, 0, FORWARD);
    try (PinnedRows view = scene.store.pin()) {
      assertThat(view.page(scene.shards, tenFrom(0, FORWARD))).isNotEqualTo(right);
      assertThat(scene.areListed()).isFalse();
      assertThat(view.page(scene.shards, tenFrom(0, FORWARD))).isEqualTo(right);
    }
    scene.compareAll();
    scene.await(() -> scene.built() == 1);
    assertThat(scene.areListed()).isTrue();
    scene.compareAll();
  }

  @Test
  void aPageDoesNotWaitForADirectory() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ false, 10);
    scene.world.simulation.at(SECOND / 20, "the limit", () -> fail("the page has not ended"));

    scene.compare(scene.shards, 0, FORWARD);
  }

  @Test
  void aPageOutlivesItsDirectory() throws Exception {
    // Among many hidden entries, the page would give up for their cost.
    ScannedStore scene = filled(/* hasDirectory= */ true, 10);
    scene.store.remove(DirectoryEntries.NAMESPACE, DATA, key(5));
    assertThat(scene.page(scene.shards, tenFrom(0, FORWARD), scene::areListed))
        .isEqualTo(scene.expected(scene.shards, 0, FORWARD));
  }

  @Test
  void theEntriesOfShardsThatHaveLeftGoWithTheirRows() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ true, 800);
    scene.shards.subList(2, 8).forEach(scene.store::dropNamespace);
    scene.compare(scene.shards.subList(0, 2), 0, FORWARD);
    scene.checkpoint();
    scene.world.settle();
    assertThat(scene.filedEntries()).isEqualTo(200 + 1);
  }

  @Test
  void aViewFromBeforeTheBuildingWalksTheShards() throws Exception {
    ScannedStore scene = filled(/* hasDirectory= */ false, 100);
    PinnedRows.Page right = scene.expected(scene.shards, 0, FORWARD);
    try (PinnedRows view = scene.store.pin()) {
      assertThat(view.page(scene.shards, tenFrom(0, FORWARD))).isEqualTo(right);
      scene.spareBytes = Long.MAX_VALUE;
      scene.await(() -> scene.built() == 1);
      assertThat(view.page(scene.shards, tenFrom(0, FORWARD))).isEqualTo(right);
    }
  }

  @Test
  void aDirectoryStaysWhileOtherMergesHoldTheSpace() throws Exception {
    ScannedStore scene = new ScannedStore(1, /* hasDirectory= */ true, 32, SMALL);
    scene.fill(20_000);
    IntStream.range(0, 20_000).forEach(scene::put);
    scene.checkpoint();
    scene.seams.space().spareBytesFrom(() -> 0);
    scene.seams.space().promise(30_000_000);

    scene.await(() -> {
      scene.world.disk().capacity(scene.world.disk().used() + 40_800_000);
      return scene.world.simulation.meter().counted("flotilla_store_merge_failures_total") > 0;
    });
    scene.world.simulation.runFor(5 * SECOND);

    assertThat(scene.filedEntries()).isGreaterThan(20_000);
  }

  @Test
  void aDirectoryThatHasNoSpaceForItsMergeGivesWay() throws Exception {
    ScannedStore scene = new ScannedStore(1, /* hasDirectory= */ true, 32, SMALL);
    scene.fill(20_000);
    IntStream.range(0, 20_000).forEach(scene::put);
    scene.checkpoint();
    scene.seams.space().spareBytesFrom(() -> 0);
    scene.await(() -> {
      scene.world.disk().capacity(scene.world.disk().used() + 800_000);
      return scene.store.checkpointsBegun() == 1;
    });
    scene.world.simulation.runFor(5 * SECOND);
    assertThat(scene.filedEntries()).isZero();
    scene.compare(scene.shards, 500, FORWARD);
  }
}
