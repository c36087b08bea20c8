package io.flotilla.shardkv.store.compaction;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static io.flotilla.shardkv.store.row.RowKind.DATA;
import static io.flotilla.shardkv.store.row.RowKind.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.DiskFile;
import io.flotilla.raft.StateMachine.Thrift;
import io.flotilla.shardkv.store.KvStore;
import io.flotilla.shardkv.store.ModelRows;
import io.flotilla.shardkv.store.PinnedRows;
import io.flotilla.shardkv.store.SortedFileStore;
import io.flotilla.shardkv.store.StoreWorld;
import io.flotilla.shardkv.store.StoreWorld.Answer;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKey;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead rows give their space back, also with little free space, and no live row is lost. */
@Tag("slow")
final class SweepTest {
  private static final Namespace ONE = new Namespace(1, 1);
  private static final Namespace TWO = new Namespace(2, 1);
  private static final int KIB = 1 << 10;
  private static final StoreSizes SIZES = new StoreSizes(1 << 30, 512 * KIB, KIB);

  private final TreeMap<RowKey, Row> model = new TreeMap<>();
  private final KvStore.LiveRows live = new ModelRows(model);
  private StoreWorld world;
  private StoreSeams seams;
  private SortedFileStore store;
  private long index;

  @BeforeEach
  void begin() throws Exception {
    begin(1);
  }

  @Test // too few rows change for a merge, and their markers take no space
  void fewLargeRowsAmongManySmallOnesAreNoticed() throws Exception {
    fewLargeRowsAreDeleted();
    assertThat(store.wastesSpace(Thrift.QUIET, live)).isTrue();
    assertThat(sweep(Thrift.QUIET).isDurable).isTrue();
    assertThat(world.disk().used()).isLessThan(512 * KIB);
    assertThat(store.wastesSpace(Thrift.URGENT, live)).isFalse();
    assertThat(store.stats().rows()).isEqualTo(model.size());
    assertReopensAsTheModel();
  }

  @Test
  void littleDeadDataIsLeftUnlessSpaceIsShort() {
    put(ONE, 0, 200, 8 * KIB);
    checkpoint();
    remove(ONE, 0, 200, 10);
    assertThat(store.wastesSpace(Thrift.BUSY, live)).isFalse();
    assertThat(store.wastesSpace(Thrift.QUIET, live)).isFalse();
    assertThat(store.wastesSpace(Thrift.URGENT, live)).isTrue();
  }

  @Test
  void rowsThatAreNotDataCauseOnlyOneSweep() {
    for (int i = 0; i < 100; i++) {
      put(new RowKey(ONE, SESSION, bytes("session" + i)), KIB);
    }
    checkpoint();
    sweep(Thrift.QUIET);
    assertThat(store.wastesSpace(Thrift.URGENT, live)).isFalse();
    for (int i = 0; i < 100; i++) {
      store.remove(ONE, SESSION, bytes("session" + i));
    }
    assertThat(store.wastesSpace(Thrift.URGENT, live)).isTrue();
  }

  @Test
  void sweepNeedsRoomForOneTableWhereAMergeNeedsRoomForAll() throws Exception {
    put(ONE, 0, 1_000, 8 * KIB);
    checkpoint();
    long full = world.disk().used();
    world.disk().capacity(full + 700 * KIB);
    remove(ONE, 0, 1_000, 3);
    long written = world.disk().written();
    checkpoint();
    assertThat(world.disk().written() - written).as("no merge was tried").isLessThan(200 * KIB);
    assertThat(sweep(Thrift.URGENT).isDurable).isTrue();
    assertThat(world.disk().used()).isLessThan(full * 3 / 4);
    assertReopensAsTheModel();
  }

  @Test
  void withRoomAQuietStoreMergesAndDoesNotSweep() throws Exception {
    long full = halfAreDead();
    assertThat(sweep(Thrift.QUIET).isDurable).isTrue();
    assertThat(counted("merge_seconds")).isOne();
    assertThat(counted("sweep_seconds")).isZero();
    assertThat(world.disk().used()).isLessThan(full * 2 / 3);
    assertReopensAsTheModel();
  }

  /** The node may not know it, because the change history and other programs take space too. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void withoutRoomAQuietStoreSweeps(boolean isKnown) throws Exception {
    long full = halfAreDead();
    world.disk().capacity(full + 700 * KIB);
    seams.space().spareBytesFrom(() -> isKnown ? 700 * KIB : Long.MAX_VALUE);
    assertThat(sweep(Thrift.QUIET).isDurable).isTrue();
    assertThat(counted("merge_failures_total")).isEqualTo(isKnown ? 0 : 1);
    assertThat(world.disk().used()).isLessThan(full * 2 / 3);
    assertReopensAsTheModel();
  }

  @Test
  void loadThatReturnsDuringTheMergeIsNotSwept() {
    halfAreDead();
    Answer answer = new Answer();
    store.freeSpace(Thrift.QUIET, live, answer);
    remove(ONE, 1, 900, 2);
    checkpoint();
    assertThat(answer.isDurable).isTrue();
    assertThat(store.wastesSpace(Thrift.QUIET, live)).isTrue();
    assertThat(counted("sweep_seconds")).isZero();
  }

  @Test
  void deadTablesMakeRoomForTheOthers() throws Exception {
    put(ONE, 0, 400, 8 * KIB);
    put(TWO, 0, 200, 8 * KIB);
    checkpoint();
    world.disk().capacity(world.disk().used() + 160 * KIB);
    remove(ONE, 0, 400, 5);
    remove(TWO, 0, 200, 1);
    checkpoint();
    assertThat(sweep(Thrift.URGENT).failure).containsInstanceOf(DiskException.Full.class);
    assertThat(store.wastesSpace(Thrift.URGENT, live)).isTrue();
    assertThat(sweep(Thrift.URGENT).isDurable).isTrue();
    assertThat(store.wastesSpace(Thrift.URGENT, live)).isFalse();
    assertReopensAsTheModel();
  }

  @Test
  void layersStayReadableWhileNothingCanBeMerged() throws Exception {
    for (int round = 0; round < 20; round++) {
      world.disk().capacity(world.disk().used() + (round < 11 ? 300 * KIB : 1 << 30));
      seams.space().promise(1 << 30);
      put(ONE, 20 * round, 20 * round + 20, 8 * KIB);
      checkpoint();
    }
    assertReopensAsTheModel();
  }

  @ParameterizedTest
  @CsvSource({"false, QUIET", "true, QUIET", "false, URGENT", "true, URGENT"})
  void crashAtAnyStepLosesNothing(boolean isPowerLoss, Thrift thrift) throws Exception {
    for (int step = 1; ; step++) {
      begin(step);
      fewLargeRowsAreDeleted();
      world.disk().crashBefore(step, isPowerLoss);
      sweep(thrift);
      if (world.node.isAlive()) {
        assertThat(step).isGreaterThan(thrift == Thrift.URGENT ? 40 : 10);
        return;
      }
      world.restart();
      open();
      assertHoldsTheModel();
      assertThat(sweep(Thrift.URGENT).isDurable).isTrue();
      assertThat(world.disk().used()).isLessThan(640 * KIB);
    }
  }

  /** Sweeps overlap with checkpoints and merges, and the free space comes and goes. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6})
  @Tag("seeds")
  void randomWorkKeepsExactlyTheLiveRows(long seed) throws Exception {
    SplittableRandom random = new SplittableRandom(seed);
    Answer written = null;
    Answer swept = null;
    for (int step = 0; step < 150; step++) {
      change(random);
      world.disk().capacity(world.disk().used() + (64L * KIB << random.nextInt(8)));
      if (isOver(written) && random.nextBoolean()) {
        written = StoreWorld.begin(store, ++index, "");
      }
      if (isOver(swept) && random.nextBoolean()) {
        swept = new Answer();
        store.freeSpace(step % 2 == 0 ? Thrift.URGENT : Thrift.QUIET, live, swept);
      }
      world.simulation.runFor(random.nextLong(40_000_000));
      assertHoldsTheModel();
    }
    world.disk().capacity(1L << 40);
    world.settle();
    assertThat(isOver(swept)).isTrue();
    assertThat(world.simulation.meter().counted("flotilla_store_sweep_seconds")).isPositive();
    checkpoint();
    assertReopensAsTheModel();
  }

  @Test
  void snapshotCancelsASweep() throws Exception {
    SortedFileStore leader = SortedFileStore.open(seams, "leader");
    leader.put(TWO, DATA, bytes("only"), Row.of(bytes("row"), 1));
    world.checkpoint(leader, 9, "");
    fewLargeRowsAreDeleted();
    Answer answer = new Answer();
    store.freeSpace(Thrift.URGENT, live, answer);
    assertThat(StoreWorld.send(leader, store, 64 * KIB)).isTrue();
    store.restored();
    world.settle();
    assertThat(answer.failure).isPresent();
    model.clear();
    model.putAll(StoreWorld.rows(leader));
    assertReopensAsTheModel();
  }

  @Test // an open file stands in for the mapping, which only a garbage collection would end
  void deletedStoreCutsItsFilesOnceNoBackupReadsThem() throws Exception {
    put(ONE, 0, 20, 8 * KIB);
    checkpoint();
    List<DiskFile> files = new ArrayList<>();
    for (String path : world.disk().files()) {
      files.add(world.disk().open(path));
    }
    PinnedRows backup = store.pin();
    store.close();
    world.settle();
    SortedFileStore.delete(seams, "s");
    assertThat(world.disk().files()).isEmpty();
    for (DiskFile file : files) {
      assertThat(file.size()).isPositive();
    }
    backup.close();
    world.settle();
    for (DiskFile file : files) {
      assertThat(file.size()).isZero();
    }
  }

  private void begin(long seed) throws Exception {
    world = new StoreWorld(seed);
    model.clear();
    open();
  }

  private void open() throws Exception {
    seams = world.seams(SIZES);
    store = SortedFileStore.open(seams, "s");
  }

  private void fewLargeRowsAreDeleted() {
    put(ONE, 0, 200, 10);
    for (int i = 0; i < 200; i += 10) {
      put(ONE, i, i + 1, 60 * KIB);
    }
    checkpoint();
    remove(ONE, 0, 200, 20);
    for (int i = 10; i < 200; i += 20) {
      put(ONE, i, i + 1, 10);
    }
    checkpoint();
    assertThat(world.disk().used()).isGreaterThan(1_200 * KIB);
  }

  /** Too few rows are removed for a merge to start by itself. Returns the size of the files. */
  private long halfAreDead() {
    put(ONE, 0, 2_000, KIB);
    put(TWO, 0, 3_000, 1);
    checkpoint();
    remove(ONE, 0, 2_000, 2);
    checkpoint();
    assertThat(counted("merge_seconds")).isZero();
    return world.disk().used();
  }

  private long counted(String metric) {
    return world.simulation.meter().counted("flotilla_store_" + metric);
  }

  private void change(SplittableRandom random) {
    Namespace namespace = random.nextBoolean() ? ONE : TWO;
    int from = random.nextInt(150);
    int choice = random.nextInt(40);
    if (choice == 0) {
      store.dropNamespace(namespace);
      model.keySet().removeIf(key -> key.namespace().equals(namespace));
    } else if (choice < 20) {
      remove(namespace, from, from + random.nextInt(12), 1);
    } else {
      put(namespace, from, from + random.nextInt(60), random.nextInt(5 * KIB));
    }
  }

  private static boolean isOver(Answer answer) {
    return answer == null || answer.isDurable || answer.failure.isPresent();
  }

  private void put(Namespace namespace, int from, int to, int valueBytes) {
    for (int i = from; i < to; i++) {
      put(key(namespace, i), valueBytes);
    }
  }

  private void put(RowKey key, int valueBytes) {
    Row row = Row.of(world.noise(valueBytes), ++index);
    store.put(key.namespace(), key.kind(), key.key(), row);
    model.put(key, row);
  }

  private void remove(Namespace namespace, int from, int to, int stride) {
    for (int i = from; i < to; i += stride) {
      store.remove(namespace, DATA, key(namespace, i).key());
      model.remove(key(namespace, i));
    }
  }

  private static RowKey key(Namespace namespace, int number) {
    return new RowKey(namespace, DATA, bytes("key" + (10_000 + number)));
  }

  private void checkpoint() {
    world.checkpoint(store, ++index, "");
  }

  private Answer sweep(Thrift thrift) {
    Answer answer = new Answer();
    store.freeSpace(thrift, live, answer);
    world.settle();
    return answer;
  }

  private void assertHoldsTheModel() throws Exception {
    TreeMap<RowKey, Row> rows = StoreWorld.rows(store);
    assertThat(rows.keySet()).isEqualTo(model.keySet());
    assertThat(rows.equals(model)).isTrue();
  }

  private void assertReopensAsTheModel() throws Exception {
    assertHoldsTheModel();
    world.node.crash(true);
    world.restart();
    open();
    assertHoldsTheModel();
  }
}
