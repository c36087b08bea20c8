package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.shardkv.store.checkpoint.ManifestFile;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * In a store without a directory of keys, a scan of a prefix reads the blocks of the shards that
 * have rows of it, and few others.
 */
final class PrefixScanTest {
  private static final List<Namespace> SHARDS =
      IntStream.range(0, 64).mapToObj(shard -> new Namespace(shard, 1)).toList();
  private static final int USERS = 1_000;
  private static final int ORDERS = 3;
  private static final int SCANS = 100;

  /**
   * Two for each row, one for each filter, and the errors. Without filters, each scan takes 128.
   */
  private static final int BLOCKS_MAX = SCANS * (2 * ORDERS + 2);

  private final StoreWorld world = new StoreWorld(1);

  /** Its cache turns warm when {@link #BLOCKS_MAX} blocks were read. */
  private final StoreSeams seams = world.seams(StoreSizes.DEFAULT.warmAfter(BLOCKS_MAX));

  @BeforeEach
  void stayWithoutADirectory() {
    world.level = FeatureLevel.SIXTH;
  }

  @ParameterizedTest
  @CsvSource({
    "FORWARD, user/%d/, ,",
    "BACKWARD, user/%d/, ,",
    "FORWARD, user/%d/order:, ,",
    "FORWARD, user/%d/ord, ,",
    "BACKWARD, , user/%d/a, user/%d/z"
  })
  void pagesReadFewBlocks(Direction direction, String prefix, String from, String to)
      throws Exception {
    SortedFileStore store = reopened(StoreSizes.DEFAULT);
    for (int user = 0; user < SCANS; user++) {
      KeyRange range =
          prefix != null ? range(prefix, user) : new KeyRange(key(from, user), key(to, user));
      assertThat(page(store, range, direction)).hasSize(ORDERS);
    }
    assertThat(seams.cache().isWarm()).isFalse();
    assertThat(world.simulation.meter().counted("flotilla_store_filtered_shards_total"))
        .isGreaterThan(SCANS * SHARDS.size() * 9L / 10);
  }

  @Test
  void viewsReadFewBlocks() throws Exception {
    try (PinnedRows view = reopened(StoreSizes.DEFAULT).pin()) {
      for (int user = 0; user < SCANS; user++) {
        PageQuery query = query(range("user/%d/", user), Direction.FORWARD);
        assertThat(view.page(SHARDS, query).rows()).hasSize(ORDERS);
      }
    }
    assertThat(seams.cache().isWarm()).isFalse();
  }

  @Test
  void rangeDeletesReadFewBlocks() throws Exception {
    SortedFileStore store = reopened(StoreSizes.DEFAULT);
    for (int user = 0; user < SCANS; user++) {
      int found = 0;
      for (Namespace shard : SHARDS) {
        found += store.heads(shard, range("user/%d/", user), 10).size();
      }
      assertThat(found).isEqualTo(ORDERS);
    }
    assertThat(seams.cache().isWarm()).isFalse();
  }

  /** A node without room for prefixes writes the filters of earlier releases. */
  @Test
  void filtersWithoutPrefixesRuleOutNothing() throws Exception {
    SortedFileStore store = reopened(StoreSizes.of(1));
    for (int user = 0; user < SCANS; user++) {
      assertThat(page(store, range("user/%d/", user), Direction.FORWARD)).hasSize(ORDERS);
    }
    assertThat(seams.cache().isWarm()).isTrue();
  }

  @Test
  void aPrefixThatBeginsWithATableIsFound() throws Exception {
    SortedFileStore store = StoreScript.open(world, "s");
    for (int user = 0; user < SCANS; user++) {
      store.put(
          SHARDS.get(0), RowKind.DATA, key("user/%d/name", user), Row.of(world.noise(2_000), 1));
    }
    world.checkpoint(store, 1, "");
    assertThat(ManifestFile.inForce(world.disk(), "s").read().tables()).hasSizeGreaterThan(2);
    for (int user = 0; user < SCANS; user++) {
      assertThat(page(store, range("user/%d/", user), Direction.FORWARD)).hasSize(1);
    }
  }

  @Test
  void aRemovalInANewerLayerStillHidesItsRow() throws Exception {
    SortedFileStore store = reopened(StoreSizes.DEFAULT);
    store.remove(shardOf(7, 0), RowKind.DATA, key("user/%d/order:0", 7));
    world.checkpoint(store, 3, "");
    assertThat(page(store, range("user/%d/", 7), Direction.FORWARD)).hasSize(ORDERS - 1);
  }

  @Test
  void scansThatTheFiltersAnswerStartNoMerge() throws Exception {
    SortedFileStore store = reopened(StoreSizes.DEFAULT);
    for (int user = 0; user < 4 * SCANS; user++) {
      page(store, range("user/%d/", user), Direction.FORWARD);
    }
    assertThat(ManifestFile.inForce(world.disk(), "s").read().layers()).hasSize(2);
  }

  @Test
  void onlyAFewRowsOfAFewShardsInWarmFilesAreReadAtOnce() throws Exception {
    SortedFileStore store = reopened(StoreSizes.DEFAULT);
    KeyRange few = range("user/%d/", 7);
    assertThat(ask(store, SHARDS, query(few, Direction.FORWARD))).as("cold").isEmpty();
    for (int scans = 0; scans < 20; scans++) {
      page(store, range("user/", 0), Direction.FORWARD);
    }

    assertThat(ask(store, SHARDS, query(few, Direction.FORWARD))).hasSize(ORDERS);
    KeyRange many = range("user/", 0);
    assertThat(ask(store, SHARDS, query(many, Direction.FORWARD))).isEmpty();
    List<PageRow> ofOneShard =
        ask(store, SHARDS.subList(0, 1), new PageQuery(many, 40, 1 << 20, 0));
    assertThat(ofOneShard).isEmpty();
    world.settle();
    assertThat(ofOneShard).hasSize(40).doesNotHaveDuplicates();
  }

  /** The rows of the users in one layer, and another row of each shard in a second one. */
  private SortedFileStore reopened(StoreSizes writtenWith) throws Exception {
    SortedFileStore store = SortedFileStore.open(world.seams(writtenWith), "s");
    for (int user = 0; user < USERS; user++) {
      for (int order = 0; order < ORDERS; order++) {
        ByteString key = key("user/%d/order:" + order, user);
        store.put(shardOf(user, order), RowKind.DATA, key, Row.of(world.noise(200), 1));
      }
    }
    world.checkpoint(store, 1, "");
    SHARDS.forEach(
        shard ->
            store.put(shard, RowKind.DATA, key("zone/%d", shard.shard()), Row.of(bytes("x"), 2)));
    world.checkpoint(store, 2, "");
    store.close();
    world.settle();
    return SortedFileStore.open(seams, "s");
  }

  private List<PageRow> page(KvStore store, KeyRange range, Direction direction) {
    List<PageRow> found = ask(store, SHARDS, query(range, direction));
    world.simulation.runFor(10_000_000);
    return found;
  }

  /** The list gets the rows when they come. */
  private static List<PageRow> ask(KvStore store, List<Namespace> shards, PageQuery query) {
    List<PageRow> found = new ArrayList<>();
    store.page(
        shards,
        query,
        new KvStore.PageReader() {
          @Override
          public void found(List<PageRow> rows, boolean hasMore) {
            found.addAll(rows);
          }

          @Override
          public void lost() {
            throw new AssertionError("the store is whole");
          }
        });
    return found;
  }

  private static PageQuery query(KeyRange range, Direction direction) {
    return new PageQuery(range, direction, 10, 1 << 20, Long.MAX_VALUE);
  }

  private static Namespace shardOf(int user, int order) {
    return SHARDS.get((user + 11 * order) % SHARDS.size());
  }

  private static KeyRange range(String prefix, int user) {
    return KeyRange.ofPrefix(key(prefix, user));
  }

  private static ByteString key(String pattern, int number) {
    return bytes(pattern.replace("%d", Integer.toString(number)));
  }
}
