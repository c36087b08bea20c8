package io.flotilla.client.blocking;

import com.google.common.collect.Iterators;
import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.blocking.TableDefinition.Stored;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds and drops indexes beside live writers, and beside other builds and drops.
 *
 * <p>A build first stores the index in the definition. Every later write keeps its entries, so it
 * is enough to visit each row once after that. Each step is a transaction that reads its rows and
 * the definition. A process that wakes up late therefore cannot bring back an old entry, or touch
 * an index that was dropped and added again. For the same reason, a drop cannot use a range delete.
 */
final class IndexUpkeep<K, V> {
  /** The rows or entries of one transaction. More would conflict with writers too often. */
  private static final int STEP_KEYS = 64;

  /** The rows that a failed build names. */
  private static final int PROBLEMS_MAX = 10;

  private final Table<K, V> table;
  private final TableLayout<K, V> layout;
  private final BlockingStore<K, V> store;

  IndexUpkeep(Table<K, V> table, BlockingStore<K, V> store) {
    this.table = table;
    this.layout = table.layout;
    this.store = store;
  }

  void build(Index<V> index) {
    Stored begun = inRun(tx -> tx.define(old -> begin(old, index))).find(index).orElseThrow();
    List<FlotillaException> problems = new ArrayList<>();
    var rows = steps(layout.rows.prefix());
    while (problems.size() < PROBLEMS_MAX && rows.hasNext()) {
      List<ByteString> keys = rows.next();
      problems.addAll(inStep(begun, tx -> fill(tx, index, keys)));
    }
    if (!problems.isEmpty()) {
      inStep(begun, tx -> tx.define(old -> old.withUnready(index)));
      throw failure(index, problems);
    }
    for (var entries = steps(layout.entries(index.name())); entries.hasNext(); ) {
      List<ByteString> suspects = stale(table.source, index, entries.next());
      if (!suspects.isEmpty()) {
        inStep(begun, tx -> delete(tx, stale(tx.source, index, suspects)));
      }
    }
    inStep(begun, tx -> tx.define(old -> old.withReady(begun)));
  }

  boolean drop(String name) {
    boolean wasStored =
        inRun(tx -> {
          boolean isStored = stored(tx, name).isPresent();
          if (isStored) {
            tx.define(old -> old.without(name));
          }
          return isStored;
        });
    boolean isDropped = true;
    for (var entries = steps(layout.entries(name)); isDropped && entries.hasNext(); ) {
      List<ByteString> keys = entries.next();
      isDropped = inRun(tx -> stored(tx, name).isEmpty() && delete(tx, keys));
    }
    return wasStored;
  }

  private TableDefinition begin(TableDefinition old, Index<V> index) {
    if (old.find(index).isPresent()) {
      return old;
    } else if (old.find(index.name()).isPresent()) {
      throw FlotillaException.withEffect(
          Code.INVALID_ARGUMENT,
          layout + " has another kind of index with the name of " + index,
          ": drop that one, or choose a new name");
    }
    return old.withUnready(index);
  }

  /** Sets the entries of some rows, and returns why others can have none. */
  private List<FlotillaException> fill(TableTx<K, V> tx, Index<V> index, List<ByteString> keys) {
    Map<ByteString, VersionedValue> rows = tx.source.getAll(keys);
    List<Expiry> lifetimes = tx.lifetimes(keys);
    List<FlotillaException> problems = new ArrayList<>();
    Map<ByteString, Write> puts = new LinkedHashMap<>();
    rows.forEach((row, value) -> {
      try {
        layout
            .entry(index, row, layout.rows.valueOf(row, value.valueOf(row)))
            .map(entry -> layout.put(index, entry, row, lifetimes.get(keys.indexOf(row))))
            .ifPresent(put -> puts.put(row, put));
      } catch (FlotillaException invalid) {
        problems.add(invalid);
      }
    });
    if (index.isUnique) {
      tx.prefetch(List.copyOf(puts.values()));
    }
    puts.forEach((row, put) -> {
      Optional<FlotillaException> duplicate =
          index.isUnique ? tx.duplicate(index, put.getKey(), row) : Optional.empty();
      duplicate.ifPresentOrElse(problems::add, () -> tx.scope.write(put));
    });
    return problems;
  }

  /** Those of {@code keys} that are entries which their row does not have. */
  private List<ByteString> stale(TableSource source, Index<V> index, List<ByteString> keys) {
    Map<ByteString, VersionedValue> entries = source.getAll(keys);
    Map<ByteString, VersionedValue> rows =
        source.getAll(entries.values().stream().map(layout::rowOf).toList());
    List<ByteString> stale = new ArrayList<>();
    entries.forEach((entry, value) -> {
      ByteString row = layout.rowOf(value);
      if (!layout.fits(index, entry, row, Optional.ofNullable(rows.get(row)))) {
        stale.add(entry);
      }
    });
    return stale;
  }

  private boolean delete(TableTx<K, V> tx, List<ByteString> entries) {
    entries.forEach(tx.scope::delete);
    return true;
  }

  private Iterator<List<ByteString>> steps(ByteString prefix) {
    var whole = new KeyspaceLayout<>(ByteString.EMPTY, Codec.BYTE_STRING, Codec.BYTE_STRING);
    Stream<ByteString> keys =
        Pages.stream(whole, Range.prefix(prefix).keysOnly(), table.source.beginScan())
            .map(Row::key);
    return Iterators.partition(keys.iterator(), STEP_KEYS);
  }

  private <T> T inStep(Stored begun, Function<TableTx<K, V>, T> step) {
    return inRun(tx -> {
      Optional<Long> generation = stored(tx, begun.name()).map(Stored::generation);
      // SAFETY builds-keep-their-generation: writers have skipped the index since it was
      // dropped
      if (!generation.equals(Optional.of(begun.generation()))) {
        throw new FlotillaException(
            Code.NO_INDEX,
            Index.describe(begun.name(), begun.isUnique())
                + " of "
                + layout
                + " was dropped during its build, or another build of it has failed");
      }
      return step.apply(tx);
    });
  }

  private Optional<Stored> stored(TableTx<K, V> tx, String name) {
    return tx.definition().flatMap(definition -> definition.find(name));
  }

  private <T> T inRun(Function<TableTx<K, V>, T> function) {
    return store.atomically(tx -> function.apply(tx.on(table)));
  }

  private FlotillaException failure(Index<V> index, List<FlotillaException> problems) {
    return new FlotillaException(
        problems.get(0).code(),
        index
            + " of "
            + layout
            + " is not ready; change these rows and build again, or drop it: "
            + problems.stream()
                .limit(PROBLEMS_MAX)
                .map(Throwable::getMessage)
                .collect(Collectors.joining("; ")),
        problems.get(0));
  }
}
