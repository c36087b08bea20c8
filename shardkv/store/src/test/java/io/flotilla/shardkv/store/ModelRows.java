package io.flotilla.shardkv.store;

import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import java.util.Map;
import java.util.stream.Stream;

/** The live data of a store, according to a map of its rows. */
public record ModelRows(Map<RowKey, Row> model) implements KvStore.LiveRows {
  @Override
  public long rows(Namespace namespace) {
    return data(namespace).count();
  }

  @Override
  public long bytes(Namespace namespace) {
    return data(namespace)
        .mapToLong(row -> row.getKey().key().size() + row.getValue().value().size())
        .sum();
  }

  private Stream<Map.Entry<RowKey, Row>> data(Namespace namespace) {
    return model.entrySet().stream()
        .filter(row -> row.getKey().namespace().equals(namespace))
        .filter(row -> row.getKey().kind() == RowKind.DATA);
  }
}
