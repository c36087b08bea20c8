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
import java.util.stream.Stream;

/** One call of {@link Table#verify}. */
final class IndexCheck<K, V> {
  private static final int DIFFERENCES_MAX = 100;

  private final TableReader<K, V> table;
  private final TableLayout<K, V> layout;
  private final TableSource.OfView view;
  private final List<String> differences = new ArrayList<>();
  private final List<String> duplicates = new ArrayList<>();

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
        .forEach(index -> differs("the table was opened without " + index));
    for (Index<V> index : layout.indexes) {
      if (stored.ready(index).isPresent()) {
        forEachPage(layout.rows.prefix(), rows -> checkRows(index, rows, this::differs));
        forEachPage(layout.keys.entries(index.name()), entries -> checkEntries(index, entries));
      } else {
        differs(index + " is not built");
        if (index.isUnique && stored.find(index).isPresent()) {
          forEachPage(layout.rows.prefix(), rows -> checkRows(index, rows, _ -> {}));
        }
      }
    }
    return Stream.concat(differences.stream(), duplicates.stream()).toList();
  }

  private void differs(String difference) {
    if (differences.size() < DIFFERENCES_MAX) {
      differences.add(difference);
    }
  }

  /** Notes the duplicates among {@code rows}, and tells {@code report} any other difference. */
  private void checkRows(Index<V> index, List<KeyValue> rows, Consumer<String> report) {
    Map<KeyValue, ByteString> wanted = new LinkedHashMap<>();
    for (KeyValue row : rows) {
      try {
        layout
            .entry(index, row.getKey(), layout.rows.valueOf(row.getKey(), row.getValue()))
            .ifPresent(entry -> wanted.put(row, entry));
      } catch (FlotillaException invalid) {
        report.accept(String.valueOf(invalid.getMessage()));
      }
    }
    Map<ByteString, GetResponse> entries = view.responses(List.copyOf(wanted.values()));
    wanted.forEach((row, key) -> {
      GetResponse entry = entries.getOrDefault(key, GetResponse.getDefaultInstance());
      Optional<VersionedValue> own =
          VersionedValue.of(entry).filter(value -> layout.rowOf(value).equals(row.getKey()));
      if (own.isEmpty()) {
        duplicate(index, key, row.getKey(), entry)
            .ifPresentOrElse(
                duplicates::add,
                () -> report.accept(index + " has no entry for " + KeyText.quoted(row.getKey())));
      } else if (end(entry.getExpiresAtMs()) < end(row.getExpiresAtMs())
          || (row.getExpiresAtMs() != 0 && !TableLayout.mayOutliveRow(own.get()))) {
        report.accept(index + " has another lifetime for " + KeyText.quoted(row.getKey()));
      }
    });
  }

  private Optional<String> duplicate(
      Index<V> index, ByteString key, ByteString row, GetResponse entry) {
    try {
      return VersionedValue.of(entry)
          .map(layout::rowOf)
          .filter(other -> layout.fits(index, key, other, view.get(other)))
          .map(other -> index.duplicate(row, other).getMessage());
    } catch (FlotillaException unreadable) {
      return Optional.empty();
    }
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
          differs(index + " has a stale entry for " + KeyText.quoted(row));
        }
      } catch (FlotillaException unreadable) {
        differs(index + " has an entry for the unreadable " + KeyText.quoted(row));
      }
    });
  }

  private void forEachPage(ByteString prefix, Consumer<List<KeyValue>> check) {
    ScanRequest.Builder next =
        Range.prefix(prefix).pageSize(TableSource.ROWS_MAX).request().toBuilder()
            .setWithoutToken(true);
    while (true) {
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
