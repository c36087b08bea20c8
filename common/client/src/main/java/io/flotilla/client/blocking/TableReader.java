package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.request.Requests;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The reads and queries that a {@link Table} has by itself, in a {@linkplain Tx#on(Table)
 * transaction} and in a {@linkplain BlockingView#on(Table) view}.
 *
 * <p>A query returns rows in the order of their tuples, and then of their keys. In a transaction or
 * a view, it is exact. Elsewhere each row matches when it is read, and a page has every row that
 * matched its part of the range for the whole call. A query of several pages can miss a row that
 * another writer moves behind its cursor.
 *
 * <p>A query fails with NO_INDEX if its index is not {@linkplain Table#build built}, and with
 * UNREADABLE when it reaches a row on which the codec or the index's function fails.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public sealed class TableReader<K, V> permits Table, TableTx, TableReader.InView {
  final TableLayout<K, V> layout;
  final TableSource source;
  final TableMemory memory;

  TableReader(TableLayout<K, V> layout, TableSource source, TableMemory memory) {
    this.layout = layout;
    this.source = source;
    this.memory = memory;
  }

  /** Reads the row of {@code key}. The result is empty if it is absent. */
  public Optional<V> get(K key) {
    return getVersioned(key).map(Row::value);
  }

  /** The row with its version, which is 0 in a transaction that has written it. */
  public Optional<Row<K, V>> getVersioned(K key) {
    ByteString row = layout.rows.key(key);
    return source.get(row).map(value -> new Row<>(layout.rows, row, value));
  }

  /** Reads many rows side by side. The result has those that exist, in the same order. */
  public Map<K, V> getAll(Collection<K> keys) {
    return layout.rows.getAll(
        keys, rows -> source.getAll(List.copyOf(rows)), VersionedValue::valueOf);
  }

  /** The rows of a range of keys, as {@link BlockingStore#scan} streams them. */
  public Stream<Row<K, V>> scan(Range keys) {
    return Pages.stream(layout.rows, keys, source.ofQuery()::scan);
  }

  /** The first page of a range of keys, as in {@link BlockingStore#page(Range, int)}. */
  public Page<K, V> page(Range keys, int rows) {
    return Pages.page(layout.rows, keys, rows, Optional.empty(), source::scan);
  }

  /**
   * The page of keys after {@code cursor}, as in {@link BlockingStore#page(Range, int, String)}.
   */
  public Page<K, V> page(Range keys, int rows, String cursor) {
    return Pages.page(layout.rows, keys, rows, Pages.given(cursor), source::scan);
  }

  /**
   * The row that has exactly this tuple in a unique index. It reads two keys, and scans none.
   *
   * @throws FlotillaException INVALID_ARGUMENT if the index is not unique
   */
  public Optional<Row<K, V>> lookUp(Index<V> index, Tuple tuple) {
    layout.requireDeclared(index);
    if (!index.isUnique) {
      throw Requests.invalid(index + " is not unique, so use find instead of lookUp");
    }
    return new IndexQuery<>(new IndexReads<>(this, source, index))
        .lookUp(layout.uniqueEntry(index, tuple.bytes()))
        .map(row -> new Row<>(layout.rows, row.key(), row.value()));
  }

  /** The rows whose tuple begins with the parts of {@code start}. */
  public Stream<Row<K, V>> find(Index<V> index, Tuple start) {
    return find(index, Range.prefix(start.bytes()));
  }

  /**
   * The rows whose tuple is in a range of {@link Index#bounds}, or in {@link Range#all}. The stream
   * returns none of its first million rows twice. In a transaction, later writes do not change it.
   */
  public Stream<Row<K, V>> find(Index<V> index, Range tuples) {
    Range entries = layout.entries(index, tuples);
    entries.check();
    return StreamSupport.stream(new IndexStream<>(layout.rows, reads(index), entries), false);
  }

  /** The first 1 to 10,000 of those rows. A page is full unless it is the last, or has 16 MiB. */
  public Page<K, V> page(Index<V> index, Range tuples, int rows) {
    return page(index, tuples, rows, Optional.empty());
  }

  /**
   * The page that follows the one whose {@link Page#next} was {@code cursor}, in any process. It
   * can repeat a row whose tuple has changed since.
   *
   * @throws FlotillaException INVALID_ARGUMENT if the cursor is damaged, or is from another query
   */
  public Page<K, V> page(Index<V> index, Range tuples, int rows, String cursor) {
    return page(index, tuples, rows, Pages.given(cursor));
  }

  private Page<K, V> page(Index<V> index, Range tuples, int rows, Optional<String> cursor) {
    Range entries = layout.entries(index, tuples);
    return Pages.pageWhole(
        layout.rows, entries, rows, cursor, new IndexQuery<>(reads(index))::page);
  }

  /** Counts the rows of a query. It scans their entries, and reads only rows with a lifetime. */
  public long count(Index<V> index, Range tuples) {
    return new IndexQuery<>(reads(index)).count(layout.entries(index, tuples));
  }

  private IndexReads<V> reads(Index<V> index) {
    return new IndexReads<>(this, source.ofQuery(), index);
  }

  /** Reads the first copy of the definition, which also stands for each copy that is absent. */
  Optional<TableDefinition> definition() {
    return source.get(layout.keys.firstCopy()).map(this::remember);
  }

  TableDefinition storedOrFirst() {
    return definition().orElseGet(this::firstDefinition);
  }

  /**
   * The definition that a first write would store. No row is written without one, and that write
   * compares that there is still none. So a table without rows is still empty at its commit,
   * although the look at the rows is not compared.
   */
  TableDefinition firstDefinition() {
    return TableDefinition.first(
        layout.prefix, layout.indexes, !source.hasAny(layout.rows.prefix()));
  }

  TableDefinition remember(VersionedValue copy) {
    TableDefinition read = TableDefinition.read(layout.prefix, copy.storedBytes());
    memory.definition = Optional.of(read);
    return read;
  }

  static final class InView<K, V> extends TableReader<K, V> {
    InView(Table<K, V> table, TableSource.OfView view) {
      super(table.layout, view, table.memory.ofView());
    }
  }
}
