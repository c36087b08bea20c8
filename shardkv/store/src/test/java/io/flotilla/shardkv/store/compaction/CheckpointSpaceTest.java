package io.flotilla.shardkv.store.compaction;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static io.flotilla.shardkv.store.row.RowKind.DATA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.SnapshotSink;
import io.flotilla.raft.SnapshotSource;
import io.flotilla.shardkv.store.SortedFileStore;
import io.flotilla.shardkv.store.StoreScript;
import io.flotilla.shardkv.store.StoreWorld;
import io.flotilla.shardkv.store.StoreWorld.Answer;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.sim.IoKind;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk space that checkpoints use and free. */
final class CheckpointSpaceTest {
  private static final Namespace ONE = new Namespace(1, 1);
  private static final Namespace TWO = new Namespace(2, 1);
  private static final int ROWS = 400;
  private static final int MANY_ROWS = 3_000;

  private final StoreWorld world = new StoreWorld(11);
  private final SplittableRandom random = new SplittableRandom(4);
  private SortedFileStore store;

  @BeforeEach
  void open() throws Exception {
    store = StoreScript.open(world, "s");
  }

  private void fill(Namespace namespace) {
    for (int i = 0; i < ROWS; i++) {
      put(namespace, i);
    }
  }

  private void put(Namespace namespace, int row) {
    store.put(namespace, DATA, bytes("key" + row), row(row));
  }

  private Row row(int number) {
    byte[] value = new byte[number % 100 == 0 ? 10_000 : 1_000];
    random.nextBytes(value);
    return Row.of(ByteString.copyFrom(value), number);
  }

  private List<String> files() throws DiskException {
    return world.disk().list("s");
  }

  /** Also while files are written and the old ones are still there. */
  @ParameterizedTest
  @ValueSource(ints = {1, 3, 8, 30})
  @Tag("slow")
  void overwritingManyTimesTakesAtMostTwiceAndAHalf(int parts) throws Exception {
    store = SortedFileStore.open(world.seams(StoreSizes.DEFAULT), "large");
    for (int i = 0; i < MANY_ROWS; i++) {
      put(ONE, i);
    }
    world.checkpoint(store, 1, "");
    long live = store.stats().liveBytes();
    for (int round = 0; round < 10 * parts; round++) {
      for (int i = round % parts; i < MANY_ROWS; i += parts) {
        store.overwrite(ONE, bytes("key" + i), row(i));
      }
      Answer answer = StoreWorld.begin(store, round + 2, "");
      for (int step = 0; step < 1_000; step++) {
        world.simulation.runFor(100_000);
        assertThat(world.disk().used()).isLessThan(live * 5 / 2);
      }
      assertThat(answer.isDurable).isTrue();
    }
    assertThat(world.disk().used()).isLessThan(live * 3 / 2);
  }

  @Test // a group whose shards have moved away may never write again
  void storeWithMuchDroppedDataWantsACheckpoint() throws Exception {
    fill(ONE);
    fill(TWO);
    world.checkpoint(store, 1, "");
    assertThat(store.wantsCheckpoint(true)).isFalse();
    store.dropNamespace(ONE);
    assertThat(store.wantsCheckpoint(false)).isTrue();
    world.checkpoint(store, 2, "");
    assertThat(store.wantsCheckpoint(true)).isFalse();
  }

  @Test // or each small shard that leaves a group would have all others written anew
  void lessThanAFileIsWorthACheckpointOnlyWhenAllIsQuiet() throws Exception {
    for (int i = 1; i < 30; i++) {
      put(ONE, i);
      put(TWO, i);
    }
    world.checkpoint(store, 1, "");
    store.dropNamespace(ONE);
    assertThat(store.wantsCheckpoint(false)).isFalse();
    assertThat(store.wantsCheckpoint(true)).isTrue();
  }

  @Test
  void droppingANamespaceGivesItsSpaceBackAtTheNextCheckpoint() throws Exception {
    fill(ONE);
    world.checkpoint(store, 1, "");
    long one = world.disk().used();
    fill(TWO);
    world.checkpoint(store, 2, "");
    assertThat(world.disk().used()).isGreaterThan(one * 3 / 2);
    store.dropNamespace(TWO);
    world.checkpoint(store, 3, "");
    assertThat(world.disk().used()).isLessThan(one * 11 / 10);
    store.dropNamespace(ONE);
    world.checkpoint(store, 4, "");
    assertThat(files()).containsExactly("MANIFEST");
    assertThat(store.stats().diskBytes()).isZero();
  }

  @Test
  void aFullDiskLeavesTheOldCheckpointAndNothingOfTheNew() throws Exception {
    fill(ONE);
    world.checkpoint(store, 1, "");
    List<String> before = files();
    long used = world.disk().used();
    fill(TWO);
    TreeMap<RowKey, Row> rows = StoreWorld.rows(store);
    for (long room = 0; room < used; room += used / 7) {
      world.disk().capacity(used + room);
      Answer answer = StoreWorld.begin(store, 2, "");
      store.put(TWO, DATA, bytes("meanwhile"), Row.tombstone(room));
      rows.put(new RowKey(TWO, DATA, bytes("meanwhile")), Row.tombstone(room));
      world.settle();
      assertThat(answer.failure).containsInstanceOf(DiskException.Full.class);
      assertThat(files()).isEqualTo(before);
      assertThat(world.disk().used()).isEqualTo(used);
      assertThat(StoreWorld.rows(store).equals(rows)).isTrue();
    }
    world.disk().capacity(1L << 40);
    world.checkpoint(store, 2, "");
    store.close();
    world.settle();
    assertThat(StoreWorld.rows(StoreScript.open(world, "s")).equals(rows)).isTrue();
  }

  @Test
  void afterAFailedRenameTheFilesOfBothStayAndTheNextCheckpointCleansUp() throws Exception {
    fill(ONE);
    world.checkpoint(store, 1, "");
    fill(ONE);
    Answer answer = StoreWorld.begin(store, 2, "");
    // The second sync of the directory is the one after the rename.
    world.disk().fail(IoKind.DIR_SYNC, 2);
    world.settle();
    assertThat(answer.failure).containsInstanceOf(DiskException.Broken.class);
    TreeMap<RowKey, Row> rows = StoreWorld.rows(store);
    world.node.crash(true);
    world.restart();
    SortedFileStore next = StoreScript.open(world, "s");
    assertThat(next.recovered().position().index()).isIn(1L, 2L);
    if (next.recovered().position().index() == 2) {
      assertThat(StoreWorld.rows(next).equals(rows)).isTrue();
    }
    long tables = files().stream().filter(name -> name.endsWith(".sdb")).count();
    assertThat(next.stats().rows()).isEqualTo(ROWS);
    assertThat(tables).isLessThan(12);
  }

  @Test
  void repeatedFailedCommitsDoNotFillTheDisk() throws Exception {
    fill(ONE);
    world.checkpoint(store, 1, "");
    long one = world.disk().used();
    for (int round = 2; round < 12; round++) {
      fill(ONE);
      Answer answer = StoreWorld.begin(store, round, "");
      // The last sync of the directory, after the rename; from the second round on one settles.
      world.disk().fail(IoKind.DIR_SYNC, round == 2 ? 2 : 3);
      world.settle();
      assertThat(answer.failure).isPresent();
      assertThat(world.disk().used()).isLessThan(one * 7 / 2);
    }
    TreeMap<RowKey, Row> rows = StoreWorld.rows(store);
    world.checkpoint(store, 12, "");
    assertThat(world.disk().used()).isLessThan(one * 11 / 10);
    store.close();
    world.settle();
    assertThat(StoreWorld.rows(StoreScript.open(world, "s")).equals(rows)).isTrue();
  }

  @Test
  void aRestoreThatCannotFitIsRefusedBeforeItTakesAnything() throws Exception {
    fill(ONE);
    world.checkpoint(store, 1, "");
    SortedFileStore other = StoreScript.open(world, "other");
    SnapshotSource source = store.openSnapshot();
    long used = world.disk().used();
    world.disk().capacity(used + source.length() - 1);
    SnapshotSink sink = other.beginRestore(source.header(), source.length());
    assertThatThrownBy(() -> sink.write(0, source.read(0, 64 << 10)))
        .isInstanceOf(DiskException.Full.class);
    sink.abort();
    assertThat(world.disk().used()).isEqualTo(used);
  }

  @Test
  void pinnedFilesStayUntilTheLastPinIsGone() throws Exception {
    fill(ONE);
    world.checkpoint(store, 1, "");
    List<String> pinned = files().stream().filter(name -> !name.equals("MANIFEST")).toList();
    SnapshotSource first = store.openSnapshot();
    SnapshotSource second = store.openSnapshot();
    fill(ONE);
    world.checkpoint(store, 2, "");
    assertThat(files()).containsAll(pinned);
    first.close();
    world.settle();
    assertThat(files()).containsAll(pinned);
    second.close();
    world.settle();
    assertThat(files()).doesNotContainAnyElementsOf(pinned);
    assertThat(store.stats().diskBytes()).isLessThan(store.stats().liveBytes() * 2);
  }

  @Test
  void anAbortedOrFailedRestoreLeavesNothing() throws Exception {
    fill(ONE);
    world.checkpoint(store, 1, "");
    SortedFileStore other = StoreScript.open(world, "other");
    SnapshotSource source = store.openSnapshot();
    ByteString half = ByteString.EMPTY;
    while (half.size() < source.length() / 2) {
      half = half.concat(source.read(half.size(), 64 << 10));
    }
    SnapshotSink sink = other.beginRestore(source.header(), source.length());
    sink.write(0, half);
    assertThat(world.disk().list("other")).isNotEmpty();
    sink.abort();
    assertThat(world.disk().list("other")).isEmpty();
    assertThat(StoreWorld.send(store, other, 64 << 10)).isTrue();
    other.restored();
    assertThat(StoreWorld.rows(other).equals(StoreWorld.rows(store))).isTrue();
  }

  @Test
  void theSameSeedGivesTheSameFilesAndTheSameRun() throws Exception {
    long[] hashes = new long[2];
    long[] digests = new long[2];
    for (int run = 0; run < 2; run++) {
      StoreWorld twin = new StoreWorld(77);
      new StoreScript(twin).run();
      hashes[run] = twin.simulation.trace().hash();
      digests[run] = twin.disk().digest();
    }
    assertThat(hashes[0]).isEqualTo(hashes[1]);
    assertThat(digests[0]).isEqualTo(digests[1]);
  }
}
