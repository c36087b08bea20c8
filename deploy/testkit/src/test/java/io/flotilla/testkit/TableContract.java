package io.flotilla.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Lease;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The part of {@link StoreContract} about tables. {@link TablesTest} has their other rules. */
interface TableContract {
  KeyValueStore store();

  @Test
  default void aTableInOneTagHasLeasesUniqueIndexesAndQueriesInTransactions() {
    BlockingStore<String, String> store = store().blocking();
    Index<Long> byNumber = Index.unique("number", number -> Tuple.of(number));
    Table<String, Long> old = store.table("{table}/", Codec.TEXT, Codec.LONG, List.of());
    Table<String, Long> table = store.table("{table}/", Codec.TEXT, Codec.LONG, List.of(byNumber));
    Lease lease = old.grantLease("a", StoreContract.HOUR);
    old.put("a", 1L, PutOptions.lease(lease));
    old.put("b", 2L, PutOptions.lease(lease));
    table.build(byNumber);

    List<String> seen =
        table.atomically(tx -> {
          tx.put("a", 3L, PutOptions.keepLifetime());
          tx.put("c", 1L);
          return tx.find(byNumber, Range.all()).map(Row::key).toList();
        });

    assertThat(seen).containsExactly("c", "b", "a");
    assertThatThrownBy(() -> table.put("d", 2L)).hasMessageContaining("{table}/row/b");
    assertThat(table.verify()).isEmpty();
    store.revoke(lease);
    assertThat(store.count(Range.prefix("{table}/index/"))).isOne();
  }

  @Test
  default void anyQueryWorksInATransaction() {
    Index<Long> byNumber = Index.unique("number", number -> Tuple.of(number));
    Table<String, Long> table =
        store().blocking().table("queried-table/", Codec.TEXT, Codec.LONG, List.of(byNumber));
    table.putAll(Map.of("a", 3L, "b", 1L));

    List<Row<String, Long>> seen =
        table.atomically(tx -> {
          tx.put("c", tx.count(byNumber, Range.all()));
          return tx.page(byNumber, Range.all(), 2).rows();
        });

    assertThat(seen).extracting(Row::key).containsExactly("b", "c");
    assertThat(table.find(byNumber, Range.all()).map(Row::key)).containsExactly("b", "c", "a");
  }

  @Test
  default void entriesInAnyShardShareTheLeaseOfTheirRow() {
    Index<Long> byNumber = Index.of("number", number -> Tuple.of(number));
    Table<String, Long> table =
        store().blocking().table("leased-table/", Codec.TEXT, Codec.LONG, List.of(byNumber));
    Lease lease = table.grantLease("{worker}", StoreContract.HOUR);
    table.put("{worker}", 1L, PutOptions.lease(lease));
    long version = table.put("{worker}", 2L, PutOptions.lease(lease)).version();

    assertThat(table.find(byNumber, Range.all()).map(Row::version)).containsExactly(version);
    store().revoke(lease).join();
    assertThat(store().count(Range.prefix("leased-table/index/")).join()).isZero();
  }
}
