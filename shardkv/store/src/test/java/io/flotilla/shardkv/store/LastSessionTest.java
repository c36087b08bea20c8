package io.flotilla.shardkv.store;

import static io.flotilla.shardkv.store.StoreWorld.bytes;
import static io.flotilla.shardkv.store.row.RowKind.SESSION;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKey;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A session that writes again and again reads its newest row, as walks and checkpoints do. */
final class LastSessionTest {
  /** Two stays of one shard, and a shard that shares their place in the cache. */
  private static final List<Namespace> NAMESPACES =
      List.of(new Namespace(1, 1), new Namespace(1, 2), new Namespace(257, 1));

  private final StoreWorld world = new StoreWorld(1);
  private final SplittableRandom random = new SplittableRandom(1);
  private final TreeMap<RowKey, Row> model = new TreeMap<>();

  @Test
  void everyReadSeesTheNewestRow() throws Exception {
    SortedFileStore store = SortedFileStore.open(world.seams(StoreSizes.DEFAULT), "s");
    RowKey key = anyKey();
    for (int step = 1; step <= 1_000; step++) {
      key = random.nextInt(6) == 0 ? anyKey() : key;
      change(store, key, step);
      for (RowKey read : List.of(key, anyKey())) {
        assertThat(store.get(read.namespace(), SESSION, read.key()))
            .isEqualTo(Optional.ofNullable(model.get(read)));
      }
      assertThat(StoreWorld.rows(store)).isEqualTo(model);
    }
  }

  private void change(SortedFileStore store, RowKey key, int step) {
    Namespace namespace = key.namespace();
    int choice = random.nextInt(100);
    if (choice == 0) {
      world.checkpoint(store, step, "");
    } else if (choice < 5) {
      store.dropNamespace(namespace);
      model.keySet().removeIf(each -> each.namespace().equals(namespace));
    } else if (choice < 12) {
      store.remove(namespace, SESSION, key.key());
      model.remove(key);
    } else {
      // Some rows outgrow their records.
      Row row = Row.of(world.noise(1 + random.nextInt(40)), 0);
      store.put(namespace, SESSION, key.key(), row);
      model.put(key, row);
    }
  }

  private RowKey anyKey() {
    Namespace namespace = NAMESPACES.get(random.nextInt(NAMESPACES.size()));
    return new RowKey(namespace, SESSION, bytes("session" + random.nextInt(2)));
  }
}
