package io.flotilla.client.blocking;

import static io.flotilla.client.request.ExpiryRequests.lifetimeOf;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionScope;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.atomically.RunStep;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Compare;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Some reads of a table, and the writes that take effect together if those still hold. It reads
 * each key once, and sees its own writes. One thread owns it.
 */
abstract sealed class TableStep<V> {
  final TableLayout<?, V> layout;
  final Map<ByteString, Optional<VersionedValue>> stored = new LinkedHashMap<>();
  final Map<ByteString, Expiry> lifetimes = new LinkedHashMap<>();
  final Map<ByteString, Write> writes = new LinkedHashMap<>();

  private TableStep(TableLayout<?, V> layout) {
    this.layout = layout;
  }

  abstract Map<ByteString, VersionedValue> read(List<ByteString> keys);

  abstract List<Expiry> readLifetimes(List<ByteString> keys);

  /** Reads keys side by side, so that {@link #get} need not wait for each. */
  final void prefetch(Collection<ByteString> keys) {
    List<ByteString> unknown = keys.stream().filter(key -> !stored.containsKey(key)).toList();
    if (!unknown.isEmpty()) {
      Map<ByteString, VersionedValue> found = read(unknown);
      unknown.forEach(key -> stored.put(key, Optional.ofNullable(found.get(key))));
    }
  }

  /** Reads the lifetimes of keys that the step has read. */
  final void prefetchLifetimes(Collection<ByteString> keys) {
    List<ByteString> unknown =
        keys.stream()
            .filter(key -> !lifetimes.containsKey(key) && before(key).isPresent())
            .toList();
    for (List<ByteString> some : Lists.partition(unknown, TableSource.ROWS_MAX)) {
      List<Expiry> found = readLifetimes(some);
      for (int i = 0; i < some.size(); i++) {
        lifetimes.put(some.get(i), found.get(i));
      }
    }
  }

  /** The key without the writes of this step. */
  final Optional<VersionedValue> before(ByteString key) {
    if (!stored.containsKey(key)) {
      prefetch(List.of(key));
    }
    return Objects.requireNonNull(stored.get(key));
  }

  final Optional<VersionedValue> get(ByteString key) {
    Write own = writes.get(key);
    if (own == null) {
      return before(key);
    }
    return own.hasPut() ? Optional.of(new VersionedValue(own.getPut(), 0)) : Optional.empty();
  }

  /** The lifetime of a key before this step. A lease has only its id. */
  final Expiry lifetime(ByteString key) {
    prefetchLifetimes(List.of(key));
    return lifetimes.getOrDefault(key, Expiry.getDefaultInstance());
  }

  /** The lifetime of a row, for its entries. A lease that the table has not noted has no key. */
  final Expiry lifetimeToShare(ByteString row) {
    Expiry.Builder lifetime = lifetime(row).toBuilder();
    if (lifetime.hasLease()) {
      get(layout.leaseNote(row, lifetime.getLease().getId()))
          .ifPresent(note -> lifetime.getLeaseBuilder().setKey(note.storedBytes()));
    }
    return lifetime.build();
  }

  final void write(Write write) {
    writes.put(write.getKey(), write);
  }

  /** Whether {@code entry} exists and names {@code row}. */
  final boolean names(ByteString entry, ByteString row) {
    return get(entry).map(layout::rowOf).equals(Optional.of(row));
  }

  /**
   * Throws DUPLICATE if another row has this entry of a unique index, and UNREADABLE if that cannot
   * be known. An entry can outlive its row, so only the row shows that the tuple is taken.
   */
  final void requireFree(Index<V> index, ByteString entry, ByteString row) {
    ByteString other = get(entry).map(layout::rowOf).orElse(row);
    if (other.equals(row)) {
      return;
    }
    // SAFETY unique-entries-have-one-row: the other row would lose its entry
    if (layout.fits(index, entry, other, get(other))) {
      throw index.duplicate(row, other);
    }
    // A row on which any function throws has another shape, which this one may have misread.
    get(other)
        .ifPresent(value -> layout.indexes.forEach(any -> layout.storedEntry(any, other, value)));
  }

  /** A step that is a transaction by itself. It is the cheapest, but is not repeated. */
  static final class Alone<V> extends TableStep<V> {
    private final TableSource.OfStore store;

    Alone(Table<?, V> table) {
      super(table.layout);
      this.store = table.store;
    }

    /** Takes a key from a scan. */
    void know(KeyValue row) {
      VersionedValue value =
          new VersionedValue(row.getValue(), row.getVersion(), row.getCollection());
      stored.put(row.getKey(), Optional.of(value));
      lifetimes.put(row.getKey(), lifetimeOf(row.getLease(), row.getExpiresAtMs()));
    }

    /** Reads a row with its lifetime, in one request. */
    void readWhole(ByteString row) {
      GetResponse got =
          store.waits().read(() -> store.store().getResponse(row, ReadLevel.LINEARIZABLE));
      stored.put(row, VersionedValue.of(got));
      lifetimes.put(row, lifetimeOf(got.getLease(), got.getExpiresAtMs()));
    }

    @Override
    Map<ByteString, VersionedValue> read(List<ByteString> keys) {
      return store.getAll(keys);
    }

    @Override
    List<Expiry> readLifetimes(List<ByteString> keys) {
      List<GetResponse> heads =
          store
              .waits()
              .read(() ->
                  Futures.all(
                      keys.stream()
                          .map(key ->
                              store.store().call(key, () -> Requests.exists(key), Outcome::getGet))
                          .toList()));
      return heads.stream().map(got -> lifetimeOf(got.getLease(), got.getExpiresAtMs())).toList();
    }

    /** Makes the writes if the reads hold, and if the copy beside {@code row} is {@code guess}. */
    Transaction commit(ByteString row, TableDefinition guess) {
      List<Compare> compares = new ArrayList<>();
      stored.forEach((key, value) ->
          compares.add(Transaction.version(key, value.map(VersionedValue::version).orElse(0L))));
      // SAFETY definitions-fence-writers: a build may have added an index that this write skips
      compares.add(Transaction.value(layout.keys.copyFor(row), guess.bytes()));
      return Transaction.when(compares).then(writes.values());
    }
  }

  /** A step of the run of a function, which other threads may share. */
  static final class InRun<V> extends TableStep<V> {
    private final TableSource source;
    private final TransactionScope scope;
    private final Waits waits;
    private final RunStep step;

    InRun(TableTx<?, V> tx) {
      super(tx.layout);
      this.source = tx.source;
      this.scope = tx.scope;
      this.waits = tx.waits;
      this.step = scope.beginStep();
    }

    @Override
    Map<ByteString, VersionedValue> read(List<ByteString> keys) {
      step.dependOn(keys);
      return source.getAll(keys);
    }

    @Override
    List<Expiry> readLifetimes(List<ByteString> keys) {
      var reads = keys.stream().map(scope::lifetime).toList();
      return reads.stream().map(read -> waits.read(() -> read)).toList();
    }

    /** False if another thread has written a key that the step has read. */
    boolean commit() {
      return step.commit(writes.values());
    }
  }
}
