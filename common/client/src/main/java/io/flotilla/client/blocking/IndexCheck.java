package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.VersionedValue;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** One call of {@link Table#verify}. */
final class IndexCheck<K, V> {
  private static final int DIFFERENCES_MAX = 100;

  private final TableReader<K, V> table;
  private final TableLayout<K, V> layout;
  private final TableSource.OfView view;
  private final List<String> differences = new ArrayList<>();

  IndexCheck(TableReader<K, V> table, TableSource.OfView view) {
    this.table = table;
    this.layout = table.layout;
    this.view = view;
  }

  List<String> run() {
    TableDefinition stored = table.storedOrFirst();
    stored.indexes().stream()
        .filter(index -> !layout.declares(index))
        .map(index -> Index.describe(index.name(), index.isUnique()))
        .forEach(index -> differences.add("the table was opened without " + index));
    for (Index<V> index : layout.indexes) {
      if (stored.ready(index).isEmpty()) {
        differences.add(index + " is not built");
      } else {
        forEachPage(layout.rows.prefix(), rows -> checkRows(index, rows));
        forEachPage(layout.entries(index.name()), entries -> checkEntries(index, entries));
      }
    }
    return differences.stream().limit(DIFFERENCES_MAX).toList();
  }

  private void checkRows(Index<V> index, List<KeyValue> rows) {
    Map<KeyValue, ByteString> wanted = new LinkedHashMap<>();
    for (KeyValue row : rows) {
      try {
        layout
            .entry(index, row.getKey(), layout.rows.valueOf(row.getKey(), row.getValue()))
            .ifPresent(entry -> wanted.put(row, entry));
      } catch (FlotillaException invalid) {
        differences.add(String.valueOf(invalid.getMessage()));
      }
    }
    Map<ByteString, GetResponse> entries = view.responses(List.copyOf(wanted.values()));
    wanted.forEach((row, key) -> {
      GetResponse entry = entries.getOrDefault(key, GetResponse.getDefaultInstance());
      Optional<VersionedValue> own =
          VersionedValue.of(entry).filter(value -> layout.rowOf(value).equals(row.getKey()));
      if (own.isEmpty()) {
        differences.add(index + " has no entry for " + KeyText.quoted(row.getKey()));
      } else if (end(entry.getExpiresAtMs()) < end(row.getExpiresAtMs())
          || (row.getExpiresAtMs() != 0 && !TableLayout.mayOutliveRow(own.get()))) {
        differences.add(index + " has another lifetime for " + KeyText.quoted(row.getKey()));
      }
    });
  }

  private void checkEntries(Index<V> index, List<KeyValue> entries) {
    Map<ByteString, ByteString> named = new LinkedHashMap<>();
    for (KeyValue entry : entries) {
      VersionedValue value = new VersionedValue(entry.getValue(), entry.getVersion());
      if (!TableLayout.mayOutliveRow(value)) {
        named.put(entry.getKey(), layout.rowOf(value));
      }
    }
    Map<ByteString, VersionedValue> rows = view.getAll(List.copyOf(named.values()));
    named.forEach((entry, row) -> {
      try {
        if (!layout.fits(index, entry, row, Optional.ofNullable(rows.get(row)))) {
          differences.add(index + " has a stale entry for " + KeyText.quoted(row));
        }
      } catch (FlotillaException unreadable) {
        differences.add(index + " has an entry for the unreadable " + KeyText.quoted(row));
      }
    });
  }

  private void forEachPage(ByteString prefix, Consumer<List<KeyValue>> check) {
    ScanRequest.Builder next =
        Range.prefix(prefix).pageSize(TableSource.ROWS_MAX).request().toBuilder()
            .setWithoutToken(true);
    while (differences.size() < DIFFERENCES_MAX) {
      ScanResponse page = view.waits().read(() -> view.view().scan(next.build()));
      check.accept(page.getRowsList());
      if (!page.getMore()) {
        return;
      }
      next.setAfter(page.getRows(page.getRowsCount() - 1).getKey());
    }
  }

  private static long end(long expiresAtMs) {
    return expiresAtMs == 0 ? Long.MAX_VALUE : expiresAtMs;
  }
}
