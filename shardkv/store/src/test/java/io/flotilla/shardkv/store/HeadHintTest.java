package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.HeadHint;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A replica takes the leader's word for a row only if it would know of any later change. */
final class HeadHintTest {
  private static final Namespace SHARD = new Namespace(1, 1);
  private static final ByteString KEY = bytes("key");
  private static final long CHECKPOINT = 10;
  private static final long FILED_VERSION = 7;

  /** No file has this version, so it shows that a hint was used. */
  private static final long HINTED_VERSION = 8;

  private final StoreWorld world = new StoreWorld(1);
  private SortedFileStore store;

  @BeforeEach
  void fileSomeRows() throws Exception {
    store = SortedFileStore.open(world.seams(StoreSizes.DEFAULT), "store");
    store.put(SHARD, RowKind.DATA, KEY, Row.of(bytes("value"), FILED_VERSION));
    store.put(
        SHARD,
        RowKind.DATA,
        bytes("head"),
        Row.of(bytes("v"), 1, Lifetime.FOREVER.ofCollection(true)));
    store.put(SHARD, RowKind.DATA, bytes("brief"), Row.of(bytes("v"), 1, Lifetime.until(99)));
    world.checkpoint(store, CHECKPOINT, "");
    reopen(StoreSizes.DEFAULT.warmAfter(0));
  }

  private void reopen(StoreSizes sizes) throws Exception {
    store.close();
    store = SortedFileStore.open(world.seams(sizes), "store");
  }

  @Test
  void onlyAFiledRowWithoutALifetimeGetsAHint() {
    assertThat(store.hint(SHARD, KEY, 12)).contains(new HeadHint(12, 1, FILED_VERSION, 5));
    assertThat(store.hint(SHARD, bytes("brief"), 12)).isEmpty();
    assertThat(store.hint(SHARD, bytes("head"), 12)).isEmpty();
    assertThat(store.hint(SHARD, bytes("absent"), 12)).isEmpty();
    store.put(SHARD, RowKind.DATA, KEY, Row.of(bytes("new"), 9));
    assertThat(store.hint(SHARD, KEY, 13)).isEmpty();
  }

  @Test
  void aLeaderDoesNotWaitForTheDiskToGiveAHint() throws Exception {
    reopen(StoreSizes.DEFAULT);
    assertThat(store.hint(SHARD, KEY, 12)).isEmpty();
  }

  @Test
  void aHintSparesTheFilesUnlessTheyAreNewer() throws Exception {
    assertThat(version(CHECKPOINT, SHARD.epoch())).contains(HINTED_VERSION);
    assertThat(version(CHECKPOINT - 1, SHARD.epoch())).contains(FILED_VERSION);
  }

  @Test
  void aHintFromAnEarlierStayOfTheShardIsIgnored() throws Exception {
    assertThat(version(CHECKPOINT, SHARD.epoch() - 1)).contains(FILED_VERSION);
  }

  @Test
  void aLaterChangeCountsAndNotTheHint() throws Exception {
    store.put(SHARD, RowKind.DATA, KEY, Row.of(bytes("new"), 9));
    assertThat(version(CHECKPOINT, SHARD.epoch())).contains(9L);
    store.remove(SHARD, RowKind.DATA, KEY);
    assertThat(version(CHECKPOINT, SHARD.epoch())).isEmpty();
  }

  @Test
  void aLaterChangeCountsAlsoWhileACheckpointWritesIt() throws Exception {
    store.put(SHARD, RowKind.DATA, KEY, Row.of(bytes("new"), 9));
    StoreWorld.begin(store, CHECKPOINT + 1, "");
    assertThat(version(CHECKPOINT, SHARD.epoch())).contains(9L);
  }

  private Optional<Long> version(long index, long epoch) throws StoreDamage {
    return store
        .head(SHARD, KEY, new HeadHint(index, epoch, HINTED_VERSION, 5))
        .map(RowHead::counter);
  }
}
