package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.blocking.IndexPage.Match;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;

/**
 * The rows of a query, each once. For a caller that takes them one by one, the pages begin small
 * and double, so that the reads follow the rows that it takes.
 */
final class IndexStream<K, V> extends Spliterators.AbstractSpliterator<Row<K, V>> {
  private static final int FIRST_PAGE_ROWS = 32;

  private final KeyspaceLayout<K, V> layout;
  private final IndexReads<V> reads;
  private final ReturnedRows returned = new ReturnedRows();
  private final Queue<Match> page = new ArrayDeque<>();
  private Optional<Range> rest;
  private long rowsLeft;
  private int pageRows = FIRST_PAGE_ROWS;

  IndexStream(KeyspaceLayout<K, V> layout, IndexReads<V> reads, Range entries) {
    super(Long.MAX_VALUE, Spliterator.ORDERED | Spliterator.NONNULL);
    this.layout = layout;
    this.reads = reads;
    this.rest = Optional.of(new Range(entries.request().toBuilder().clearLimitBytes().build()));
    this.rowsLeft = entries.rowsMax().isPresent() ? entries.rowsMax().getAsInt() : Long.MAX_VALUE;
  }

  @Override
  public void forEachRemaining(Consumer<? super Row<K, V>> action) {
    pageRows = KeyLimits.SCAN_ROWS_MAX;
    super.forEachRemaining(action);
  }

  @Override
  public boolean tryAdvance(Consumer<? super Row<K, V>> action) {
    while (page.isEmpty() && rest.isPresent()) {
      readPage(rest.get());
    }
    if (page.isEmpty()) {
      return false;
    }
    ScanPage.Row row = page.remove().readable();
    action.accept(new Row<>(layout, row.key(), row.value()));
    return true;
  }

  private void readPage(Range range) {
    Range some =
        range.pageSize((int) Math.min(rowsLeft, Math.min(pageRows, range.request().getLimit())));
    IndexPage.Result read =
        reads.whileReady(
            IndexPage.Result.EMPTY,
            () -> new IndexPage<>(reads, some, returned::contains).read(KeyLimits.SCAN_ROWS_MAX));
    page.addAll(read.matches());
    rowsLeft -= read.matches().size();
    pageRows = Math.min(2 * pageRows, KeyLimits.SCAN_ROWS_MAX);
    Optional<ByteString> next = rowsLeft > 0 ? read.next() : Optional.empty();
    rest = next.map(range::after);
    if (rest.isPresent()) {
      read.matches().forEach(match -> returned.add(match.row().key()));
    }
  }
}
