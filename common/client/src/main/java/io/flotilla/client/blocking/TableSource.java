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
import io.flotilla.client.atomically.RunKeys;
import io.flotilla.client.handoff.Futures;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Where a table reads its keys: in the store, in a transaction or in a view. */
sealed interface TableSource {
  /** The rows to read at once. Their size is unknown before, and each may have 1 MiB. */
  int ROWS_MAX = 64;

  /** Those of {@code keys} that exist. */
  Map<ByteString, VersionedValue> getAll(List<ByteString> keys);

  ScanPage scan(Range range);

  /** The source for the pages of one query. In a transaction, it hides the later writes. */
  default TableSource ofQuery() {
    return this;
  }

  /** A scan on which no result depends, so that a transaction need not compare it. */
  default ScanPage peek(Range range) {
    return scan(range);
  }

  default Optional<VersionedValue> get(ByteString key) {
    return Optional.ofNullable(getAll(List.of(key)).get(key));
  }

  default Optional<ByteString> peekFirstKey(Range range) {
    return peek(range.keysOnly().first(1)).rows().stream().map(ScanPage.Row::key).findFirst();
  }

  default boolean hasAny(ByteString prefix) {
    return peekFirstKey(Range.prefix(prefix)).isPresent();
  }

  record OfStore(KeyValueStore store, Waits waits) implements TableSource {
    @Override
    public Map<ByteString, VersionedValue> getAll(List<ByteString> keys) {
      return waits.read(() -> store.getAll(keys));
    }

    @Override
    public ScanPage scan(Range range) {
      return waits.read(() -> store.scan(range));
    }

    /** A page with the lifetimes of its keys, and with a watch token unless it asks for none. */
    ScanResponse scan(ScanRequest request) {
      return waits.read(() -> store.scan(request));
    }

    @Override
    public Optional<VersionedValue> get(ByteString key) {
      return waits.read(() -> store.getVersioned(key));
    }
  }

  record OfRun(TransactionScope scope, Optional<RunKeys.Snapshot> snapshot, OfStore outside)
      implements TableSource {
    @Override
    public Map<ByteString, VersionedValue> getAll(List<ByteString> keys) {
      return outside.waits.read(
          () -> snapshot.isPresent() ? snapshot.get().getAll(keys) : scope.getAllVersioned(keys));
    }

    @Override
    public ScanPage scan(Range range) {
      return outside.waits.read(() -> snapshot.orElseGet(scope::snapshot).scan(range));
    }

    @Override
    public TableSource ofQuery() {
      return new OfRun(scope, Optional.of(scope.snapshot()), outside);
    }

    @Override
    public ScanPage peek(Range range) {
      return CurrentRun.apart(() -> outside.scan(range));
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
    public ScanPage scan(Range range) {
      return waits.read(() -> view.scan(range));
    }
  }
}
