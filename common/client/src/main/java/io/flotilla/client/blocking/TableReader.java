package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.request.Requests;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;

/**
 * The reads and queries that a {@link Table} has by itself, in a {@linkplain Tx#on(Table)
 * transaction} and in a {@linkplain BlockingView#on(Table) view}.
 *
 * <p>A query returns rows in the order of their tuples, and then of their keys. Each row matches
 * when it is read. Outside transactions and views, a query can miss or repeat a row whose tuple
 * changes meanwhile. In a transaction, it must be within one {@code {tag}}: that of the table's
 * prefix, or a {@link Tuple#tag} that begins the tuples.
 *
 * <p>A query on an index that is not {@linkplain Table#build built} fails with NO_INDEX.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public sealed class TableReader<K, V> permits Table, TableTx, TableReader.InView {
  final TableLayout<K, V> layout;
  final TableSource source;

  /** The definition as it was last read. It is only a guess, which each use confirms. */
  final AtomicReference<Optional<TableDefinition>> known;

  TableReader(
      TableLayout<K, V> layout,
      TableSource source,
      AtomicReference<Optional<TableDefinition>> known) {
    this.layout = layout;
    this.source = source;
    this.known = known;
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

  /** The rows of a range of keys, as {@link BlockingStore#scan} streams them. */
  public Stream<Row<K, V>> scan(Range keys) {
    return Pages.stream(layout.rows, keys, source.beginScan());
  }

  /** The rows whose tuple begins with the parts of {@code start}. */
  public Stream<Row<K, V>> find(Index<V> index, Tuple start) {
    return find(index, Range.prefix(start.bytes()).pageSize(TableSource.ROWS_MAX));
  }

  /** The rows whose tuple is in a range of {@link Index#bounds}, or in {@link Range#all}. */
  public Stream<Row<K, V>> find(Index<V> index, Range tuples) {
    return Pages.streamWhole(
        layout.rows, entries(index, tuples), new IndexQuery<>(this, index)::page);
  }

  /** The first 1 to 10,000 of those rows. A page is full unless it is the last, or has 16 MiB. */
  public Page<K, V> page(Index<V> index, Range tuples, int rows) {
    return page(index, tuples, rows, Optional.empty());
  }

  /**
   * The page that follows the one whose {@link Page#next} was {@code cursor}, in any process.
   *
   * @throws FlotillaException INVALID_ARGUMENT if the cursor is damaged, or is from another query
   */
  public Page<K, V> page(Index<V> index, Range tuples, int rows, String cursor) {
    return page(index, tuples, rows, Pages.given(cursor));
  }

  private Page<K, V> page(Index<V> index, Range tuples, int rows, Optional<String> cursor) {
    Range entries = entries(index, tuples);
    return Pages.pageWhole(layout.rows, entries, rows, cursor, new IndexQuery<>(this, index)::page);
  }

  /** Counts the rows of a query. It scans their entries, and reads only rows with a lifetime. */
  public long count(Index<V> index, Range tuples) {
    return new IndexQuery<>(this, index).count(entries(index, tuples));
  }

  private Range entries(Index<V> index, Range tuples) {
    Range entries = layout.entries(index, tuples);
    if (source instanceof TableSource.OfRun && !KeySlot.hasTag(entries.request().getPrefix())) {
      throw Requests.invalid(
          "in a transaction, a query on "
              + index
              + " needs a {tag} in the prefix of "
              + layout
              + ", or Tuple.tag as the first part of its tuple");
    }
    return entries;
  }

  Optional<TableDefinition> guess() {
    return Objects.requireNonNull(known.get());
  }

  /** Reads the first copy of the definition, which also stands for each copy that is absent. */
  Optional<TableDefinition> definition() {
    return source.get(layout.firstCopy()).map(this::remember);
  }

  /**
   * The definition, or the one that a first write would store. No row is written without one, and
   * that write compares that there is still none. So a table without rows is still empty at its
   * commit, although the look at the rows is not compared.
   */
  TableDefinition storedOrFirst() {
    return definition()
        .orElseGet(() ->
            TableDefinition.first(
                layout.prefix, layout.indexes, !source.hasAny(layout.rows.prefix())));
  }

  TableDefinition remember(VersionedValue copy) {
    TableDefinition read = TableDefinition.read(layout.prefix, copy.storedBytes());
    known.set(Optional.of(read));
    return read;
  }

  /** A view has its own guess, because it shows the past. */
  static final class InView<K, V> extends TableReader<K, V> {
    InView(TableLayout<K, V> layout, TableSource.OfView view) {
      super(layout, view, new AtomicReference<>(Optional.empty()));
    }
  }
}
