package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.blocking.TableDefinition.Stored;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * One query: it scans entries, and reads their rows.
 *
 * <p>An index can be dropped and built again during a scan, which then sees only some entries. So a
 * scan counts only if the index was ready before it and after it, with one generation. An earlier
 * call has usually seen the first, and the second is read with the rows, so this costs no round
 * trip.
 */
final class IndexQuery<K, V> {
  /** The least entries to scan for the rest of a page, because many in a row may have expired. */
  private static final int REFILL_ENTRIES = 64;

  /** A page ends with the row that reaches this size, unless it is for {@link Range#first}. */
  private static final int PAGE_BYTES = 16 << 20;

  /** Each further scan of a page needs a whole drop and build during the one before. */
  private static final int SCANS_MAX = 4;

  private final TableReader<K, V> table;
  private final TableLayout<K, V> layout;
  private final Index<V> index;
  private final Function<Range, ScanPage> scan;

  /** A page of entries. It holds the rows of only a few at a time, because they may be large. */
  private final class Step {
    final ScanPage entries;
    private final Predicate<VersionedValue> needsRow;
    private Map<ByteString, VersionedValue> rows = Collections.emptyMap();
    private int read;

    Step(ScanPage entries, Predicate<VersionedValue> needsRow) {
      this.entries = entries;
      this.needsRow = needsRow;
    }

    /** The row that an entry stands for now. Ask in the order of the entries. */
    Optional<ScanPage.Row> rowOf(int position) {
      if (position >= read) {
        rows = table.source.getAll(nextKeys());
      }
      ScanPage.Row entry = entries.rows().get(position);
      ByteString row = layout.rowOf(entry.value());
      Optional<VersionedValue> found = Optional.ofNullable(rows.get(row));
      return found
          .filter(any -> layout.fits(index, entry.key(), row, found))
          .map(value -> new ScanPage.Row(row, value));
    }

    /** Reads the first rows, and with them the definition. */
    Optional<TableDefinition> begin(ByteString prefix) {
      List<ByteString> keys = nextKeys();
      // The copy beside a row exists, and its group is asked anyway.
      ByteString copy = layout.copyFor(keys.isEmpty() ? prefix : keys.get(0));
      keys.add(copy);
      rows = table.source.getAll(keys);
      return Optional.ofNullable(rows.get(copy)).map(table::remember).or(table::definition);
    }

    private List<ByteString> nextKeys() {
      List<ByteString> keys = new ArrayList<>();
      while (read < entries.rows().size() && keys.size() < TableSource.ROWS_MAX) {
        VersionedValue entry = entries.rows().get(read++).value();
        if (needsRow.test(entry)) {
          keys.add(layout.rowOf(entry));
        }
      }
      return keys;
    }
  }

  IndexQuery(TableReader<K, V> table, Index<V> index) {
    table.layout.requireDeclared(index);
    this.table = table;
    this.layout = table.layout;
    this.index = index;
    this.scan = table.source.beginScan();
  }

  /** A page of rows, whose token is the key of an entry. */
  ScanPage page(Range range) {
    int wanted = range.request().getLimit();
    List<ScanPage.Row> rows = new ArrayList<>();
    long bytes = 0;
    Range next = new Range(range.request().toBuilder().clearLimitBytes().build());
    while (true) {
      Step step = step(next, any -> true);
      List<ScanPage.Row> entries = step.entries.rows();
      for (int i = 0; i < entries.size(); i++) {
        Optional<ScanPage.Row> row = step.rowOf(i);
        row.ifPresent(rows::add);
        bytes += row.map(found -> found.value().storedBytes().size()).orElse(0);
        if (rows.size() == wanted || (bytes >= PAGE_BYTES && range.rowsMax().isEmpty())) {
          boolean hasMore = i + 1 < entries.size() || step.entries.next().isPresent();
          Optional<ByteString> last = Optional.of(entries.get(i).key());
          return new ScanPage(rows, last.filter(any -> hasMore && range.rowsMax().isEmpty()));
        }
      }
      if (step.entries.next().isEmpty()) {
        return new ScanPage(rows, Optional.empty());
      }
      next =
          next.after(step.entries.next().get())
              .pageSize(Math.max(wanted - rows.size(), REFILL_ENTRIES));
    }
  }

  long count(Range range) {
    if (range.rowsMax().isPresent()) {
      return page(range).rows().size();
    }
    long count = 0;
    for (Optional<Range> next = Optional.of(range); next.isPresent(); ) {
      Step step = step(next.get(), TableLayout::mayOutliveRow);
      List<ScanPage.Row> entries = step.entries.rows();
      for (int i = 0; i < entries.size(); i++) {
        count +=
            !TableLayout.mayOutliveRow(entries.get(i).value()) || step.rowOf(i).isPresent() ? 1 : 0;
      }
      next = step.entries.next().map(range::after);
    }
    return count;
  }

  private Step step(Range range, Predicate<VersionedValue> needsRow) {

    Optional<Stored> before = ready(table.guess());
    for (int scans = 0; scans < SCANS_MAX; scans++) {
      if (before.isEmpty()) {
        Optional<TableDefinition> stored = table.definition();
        if (stored.isEmpty() && !table.source.hasAny(layout.rows.prefix())) {
          range.check();
          return new Step(new ScanPage(List.of(), Optional.empty()), needsRow);
        }
        // The table's first write may have come between those two reads.
        before = ready(stored.or(table::definition));
      }
      Stored expected = before.orElseThrow(this::notBuilt);
      Step step = new Step(scan.apply(range), needsRow);
      before = ready(step.begin(range.request().getPrefix()));
      // SAFETY pages-check-the-generation: a drop or a build may have run during the scan
      if (before.equals(Optional.of(expected))) {
        return step;
      }
    }
    throw new FlotillaException(Code.BUSY, index + " of " + layout + " keeps being built anew");
  }

  private Optional<Stored> ready(Optional<TableDefinition> definition) {
    return definition.flatMap(stored -> stored.ready(index));
  }

  private FlotillaException notBuilt() {
    return new FlotillaException(
        Code.NO_INDEX,
        index + " of " + layout + " is not built; call build when all writers have the index");
  }
}
