package io.flotilla.client.blocking;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.TransactionScope;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.View;
import io.flotilla.client.atomically.CurrentRun;
import io.flotilla.client.handoff.Futures;
import io.flotilla.v1.GetResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Where a table reads its keys: in the store, in a transaction or in a view. */
interface TableSource {
  /** The rows to read at once. Their size is unknown before, and each may have 1 MiB. */
  int ROWS_MAX = 64;

  /** Those of {@code keys} that exist. */
  Map<ByteString, VersionedValue> getAll(List<ByteString> keys);

  /** Reads the pages of one scan. */
  Function<Range, ScanPage> beginScan();

  default Optional<VersionedValue> get(ByteString key) {
    return Optional.ofNullable(getAll(List.of(key)).get(key));
  }

  default boolean hasAny(ByteString prefix) {
    return !beginScan().apply(Range.prefix(prefix).keysOnly().first(1)).rows().isEmpty();
  }

  record OfStore(KeyValueStore store, Waits waits) implements TableSource {
    @Override
    public Map<ByteString, VersionedValue> getAll(List<ByteString> keys) {
      return waits.read(() -> store.getAll(keys));
    }

    @Override
    public Function<Range, ScanPage> beginScan() {
      return range -> waits.read(() -> store.scan(range));
    }

    @Override
    public Optional<VersionedValue> get(ByteString key) {
      return waits.read(() -> store.getVersioned(key));
    }
  }

  record OfRun(TransactionScope scope, OfStore outside) implements TableSource {
    @Override
    public Map<ByteString, VersionedValue> getAll(List<ByteString> keys) {
      return outside.waits.read(() -> scope.getAllVersioned(keys));
    }

    @Override
    public Function<Range, ScanPage> beginScan() {
      var scan = scope.beginScan();
      return range -> outside.waits.read(() -> scan.apply(range));
    }

    /** A transaction cannot scan all shards. */
    @Override
    public boolean hasAny(ByteString prefix) {
      return CurrentRun.apart(() -> outside.hasAny(prefix));
    }
  }

  record OfView(View view, Waits waits) implements TableSource {
    @Override
    public Map<ByteString, VersionedValue> getAll(List<ByteString> keys) {
      Map<ByteString, VersionedValue> found = new LinkedHashMap<>();
      responses(keys)
          .forEach((key, got) -> VersionedValue.of(got).ifPresent(value -> found.put(key, value)));
      return found;
    }

    Map<ByteString, GetResponse> responses(List<ByteString> keys) {
      Map<ByteString, GetResponse> all = new LinkedHashMap<>();
      for (List<ByteString> some : Lists.partition(keys, ROWS_MAX)) {
        List<GetResponse> answers =
            waits.read(() -> Futures.all(some.stream().map(view::getResponse).toList()));
        for (int i = 0; i < some.size(); i++) {
          all.put(some.get(i), answers.get(i));
        }
      }
      return all;
    }

    @Override
    public Function<Range, ScanPage> beginScan() {
      return range -> waits.read(() -> view.scan(range));
    }
  }
}
