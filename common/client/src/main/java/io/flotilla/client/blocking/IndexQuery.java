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

  /** Each further scan of a page needs a whole drop and build during the one before. */
  private static final int SCANS_MAX = 4;

  private final TableReader<K, V> table;
  private final TableLayout<K, V> layout;
  private final Index<V> index;
  private final Function<Range, ScanPage> scan;

  /** A page of entries, and the rows that were read for it. */
  private record Step(ScanPage entries, Map<ByteString, VersionedValue> rows) {}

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
    Range next = new Range(range.request().toBuilder().clearLimitBytes().build());
    while (true) {
      Step step = step(next, any -> true);
      List<ScanPage.Row> entries = step.entries.rows();
      for (int i = 0; i < entries.size(); i++) {
        rowOf(entries.get(i), step).ifPresent(rows::add);
        if (rows.size() == wanted) {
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
      for (ScanPage.Row entry : step.entries.rows()) {
        count +=
            !TableLayout.mayOutliveRow(entry.value()) || rowOf(entry, step).isPresent() ? 1 : 0;
      }
      next = step.entries.next().map(range::after);
    }
    return count;
  }

  private Optional<ScanPage.Row> rowOf(ScanPage.Row entry, Step step) {
    ByteString row = layout.rowOf(entry.value());
    Optional<VersionedValue> found = Optional.ofNullable(step.rows.get(row));
    return found
        .filter(any -> layout.fits(index, entry.key(), row, found))
        .map(value -> new ScanPage.Row(row, value));
  }

  private Step step(Range range, Predicate<VersionedValue> needsRow) {

    Optional<Stored> before = ready(table.guess());
    for (int scans = 0; scans < SCANS_MAX; scans++) {
      if (before.isEmpty()) {
        Optional<TableDefinition> stored = table.definition();
        if (stored.isEmpty() && !table.source.hasAny(layout.rows.prefix())) {
          range.check();
          return new Step(new ScanPage(List.of(), Optional.empty()), Collections.emptyMap());
        }
        // The table's first write may have come between those two reads.
        before = ready(stored.or(table::definition));
      }
      Stored expected = before.orElseThrow(this::notBuilt);
      ScanPage entries = scan.apply(range);
      List<ByteString> keys = new ArrayList<>();
      entries.rows().stream()
          .map(ScanPage.Row::value)
          .filter(needsRow)
          .forEach(entry -> keys.add(layout.rowOf(entry)));
      // The copy beside a row exists, and its group is asked anyway.
      ByteString copy = layout.copyFor(keys.isEmpty() ? range.request().getPrefix() : keys.get(0));
      keys.add(copy);
      Map<ByteString, VersionedValue> found = table.source.getAll(keys);
      before =
          ready(Optional.ofNullable(found.get(copy)).map(table::remember).or(table::definition));
      // SAFETY pages-check-the-generation: a drop or a build may have run during the scan
      if (before.equals(Optional.of(expected))) {
        return new Step(entries, found);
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
