package io.flotilla.client.blocking;

import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.ScanRequest;
import java.util.Collections;
import java.util.Iterator;
import java.util.Objects;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** The rows of a scan. It reads a page only when its first row is needed. */
final class Pages<K, V> extends Spliterators.AbstractSpliterator<Row<K, V>> {
  private final KeyspaceLayout<K, V> layout;
  private final Function<Range, ScanPage> read;
  private Optional<Range> next;
  private Iterator<ScanPage.Row> rows = Collections.emptyIterator();

  private Pages(KeyspaceLayout<K, V> layout, Range range, Function<Range, ScanPage> read) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.layout = layout;
    this.read = read;
    this.next = Optional.of(range);
  }

  static <K, V> Stream<Row<K, V>> stream(
      KeyspaceLayout<K, V> layout, Range range, Function<Range, ScanPage> read) {
    return StreamSupport.stream(new Pages<>(layout, layout.range(range), read), false);
  }

  /** A web framework gives null for a missing parameter. */
  static Optional<String> given(String cursor) {
    return Optional.of(
        Objects.requireNonNull(cursor, "the cursor is null; the first page is read without one"));
  }

  /** Reads one page, from the start of the range or from a cursor. */
  static <K, V> Page<K, V> page(
      KeyspaceLayout<K, V> layout,
      Range range,
      int rows,
      Optional<String> cursor,
      Function<Range, ScanPage> read) {
    return pageWhole(layout, layout.range(range), rows, cursor, read);
  }

  /** The same for a range of whole keys, which need not be those of the rows. */
  static <K, V> Page<K, V> pageWhole(
      KeyspaceLayout<K, V> layout,
      Range range,
      int rows,
      Optional<String> cursor,
      Function<Range, ScanPage> read) {
    if (range.rowsMax().isPresent()) {
      throw Requests.invalid("a page has its own number of rows, so its range cannot have first()");
    }
    Range whole = range.pageSize(rows);
    ScanRequest scan = whole.request();
    ScanPage page =
        read.apply(cursor.map(text -> whole.after(PageCursor.read(scan, text))).orElse(whole));
    return new Page<>(
        page.rows().stream().map(row -> new Row<>(layout, row.key(), row.value())).toList(),
        page.next().map(key -> PageCursor.write(scan, key)));
  }

  @Override
  public boolean tryAdvance(Consumer<? super Row<K, V>> action) {
    while (!rows.hasNext() && next.isPresent()) {
      Range range = next.get();
      ScanPage page = read.apply(range);
      rows = page.rows().iterator();
      next = page.next().map(range::after);
    }
    if (!rows.hasNext()) {
      return false;
    }
    ScanPage.Row row = rows.next();
    action.accept(new Row<>(layout, row.key(), row.value()));
    return true;
  }
}
