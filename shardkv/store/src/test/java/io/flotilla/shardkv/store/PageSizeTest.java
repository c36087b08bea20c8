package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pages of rows in files are as long as asked for, and take few reads. */
final class PageSizeTest {
  private static final Namespace SHARD = new Namespace(0, 1);
  private static final int ROWS = 5_000;

  private final StoreWorld world = new StoreWorld(1);
  private final Reader reader = new Reader();
  private SortedFileStore store;

  @BeforeEach
  void fill() throws Exception {
    store = StoreScript.open(world, "s");
    for (int i = 0; i < ROWS; i++) {
      store.put(SHARD, RowKind.DATA, key(i), Row.of(key(i), i + 1));
    }
    world.checkpoint(store, 1, "");
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void aPageHasAllRowsThatFit() {
    read(ROWS);
    assertThat(reader.rows.size()).isEqualTo(ROWS);
    assertThat(reader.hasMore).isFalse();
  }

  @Test
  void aRecentDeletionDoesNotShortenAPage() {
    store.remove(SHARD, RowKind.DATA, key(3));
    store.remove(SHARD, RowKind.DATA, key(4));
    read(10);
    assertThat(reader.rows).hasSize(10);
  }

  @Test // the access pattern of a queue consumer
  void theFirstRowBehindThousandsOfRecentDeletionsTakesFewSteps() {
    for (int i = 0; i < ROWS - 1; i++) {
      store.remove(SHARD, RowKind.DATA, key(i));
    }
    read(1);
    assertThat(reader.rows).extracting(PageRow::key).containsExactly(key(ROWS - 1));
    assertThat(reader.steps).isLessThan(20);
  }

  @Test
  void aBackwardPageStartsAtEveryBoundInOneStep() {
    for (int i = 1; i < ROWS; i++) {
      ByteString between = key(i).concat(StoreWorld.bytes("x"));
      for (ByteString end : List.of(between, key(i + 1))) {
        reader.steps = 0;
        store.page(
            List.of(SHARD),
            new PageQuery(new KeyRange(ByteString.EMPTY, end), Direction.BACKWARD, 2, 1 << 20, 0),
            reader);
        world.settle();
        assertThat(reader.rows).extracting(PageRow::key).containsExactly(key(i), key(i - 1));
        assertThat(reader.hasMore).isEqualTo(i > 1);
        assertThat(reader.steps).isOne();
      }
    }
  }

  private void read(int limit) {
    store.page(
        List.of(SHARD),
        new PageQuery(KeyRange.ofPrefix(ByteString.EMPTY), limit, 1 << 20, Long.MAX_VALUE),
        reader);
    world.settle();
  }

  private static ByteString key(int number) {
    return StoreWorld.bytes("k" + (10_000 + number));
  }

  private static final class Reader implements KvStore.PageReader {
    private List<PageRow> rows = List.of();
    private boolean hasMore;
    private int steps;

    @Override
    public void found(List<PageRow> page, boolean more) {
      rows = page;
      hasMore = more;
    }

    @Override
    public void lost() {
      throw new AssertionError("the store is whole");
    }

    /** Asked once in each step on the loop. */
    @Override
    public boolean isGone() {
      steps++;
      return false;
    }
  }
}
