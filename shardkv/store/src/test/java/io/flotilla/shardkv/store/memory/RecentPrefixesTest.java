package io.flotilla.shardkv.store.memory;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.walk.Slot;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Rows in memory know which shards have a prefix. */
final class RecentPrefixesTest {
  private static final List<Namespace> SHARDS =
      IntStream.range(0, 16).mapToObj(shard -> new Namespace(shard, 1)).toList();

  private final RecentRows rows = new RecentRows(new TableMemory(1 << 30));

  @Test
  void onlyTheShardsWithAPrefixAreWalked() {
    IntStream.range(0, 300).forEach(this::put);
    assertThat(rows.having(SHARDS, bytes("user/5/"))).as("before the sort").isEqualTo(SHARDS);
    SHARDS.forEach(shard -> rows.order(shard, RowKind.DATA, Integer.MAX_VALUE));
    IntStream.range(300, 600).forEach(this::put);
    rows.freeze();
    IntStream.range(600, 900).forEach(this::put);

    for (int user = 0; user < 900; user++) {
      assertThat(rows.having(SHARDS, bytes("user/" + user + "/"))).containsExactly(shardOf(user));
    }
    assertThat(rows.having(SHARDS, bytes("user/"))).isEqualTo(SHARDS);
    assertThat(rows.having(SHARDS, bytes("other/"))).isEmpty();
  }

  @Test
  void aKeyOfSeparatorsAddsEightPrefixes() {
    PrefixSet prefixes = new PrefixSet();
    prefixes.addPrefixesOf(bytes("/".repeat(4_000)).toByteArray());
    assertThat(prefixes.bytes()).isBetween(32L, 64L);
  }

  private void put(int user) {
    Slot slot = Slot.of(Row.of(bytes("value"), 1));
    rows.put(shardOf(user), RowKind.DATA, bytes("user/" + user + "/name"), slot);
  }

  private static Namespace shardOf(int user) {
    return SHARDS.get(user % SHARDS.size());
  }
}
