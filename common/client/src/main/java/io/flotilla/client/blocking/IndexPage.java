package io.flotilla.client.blocking;

import com.google.common.math.IntMath;
import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.VersionedValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Collects one page of a query. It has every row that matched its part of the range for the whole
 * call.
 *
 * <p>An entry only names a candidate. The row may have changed since the scan, so it takes the
 * place of its present tuple. If too few rows are left, the next scan begins at the page's start
 * again. A scan from the last entry on would miss a row that has moved back over that entry in
 * between.
 */
final class IndexPage<V> {
  /** A page ends with the rows that reach this size. */
  private static final int PAGE_BYTES = 16 << 20;

  /** The least entries to scan for a refill, because many in a row may have expired. */
  private static final int REFILL_ENTRIES = 64;

  /** The least rows to read at once after the first round. */
  private static final int REFILL_ROWS = 8;

  /**
   * A row at its place in the index.
   *
   * @param unreadable why its tuple is unknown. It then stays at the scanned entry.
   */
  record Match(ByteString entry, ScanPage.Row row, Optional<FlotillaException> unreadable) {
    ScanPage.Row readable() {
      if (unreadable.isPresent()) {
        throw unreadable.get();
      }
      return row;
    }
  }

  /**
   * A finished page.
   *
   * @param next the entry after which the query goes on
   */
  record Result(List<Match> matches, Optional<ByteString> next) {
    static final Result EMPTY = new Result(List.of(), Optional.empty());
  }

  private final IndexReads<V> reads;
  private final EntryScan scan;
  private final int wanted;
  private final Predicate<ByteString> isReturned;
  private final Set<ByteString> judged = new HashSet<>();

  /** The rows that were in the range, also beyond the entries that were read so far. */
  private final List<Match> held = new ArrayList<>();

  private long bytes;
  private int rowBytesMax = 1;

  /**
   * @param range its limit is the number of rows
   * @param isReturned tells the rows to leave out
   */
  IndexPage(IndexReads<V> reads, Range range, Predicate<ByteString> isReturned) {
    this.reads = reads;
    this.scan = reads.scanOf(range);
    this.wanted = range.request().getLimit();
    this.isReturned = isReturned;
  }

  /** Reads the page. It may be short if it has needed {@code entriesMax} entries. */
  Result read(int entriesMax) {
    for (int count = wanted;
        ;
        count = Math.max(IntMath.saturatedMultiply(count, 2), REFILL_ENTRIES)) {
      ScanPage scanned = reads.entries(scan, count);
      List<ScanPage.Row> entries = scanned.rows();
      int done = 0;
      Optional<ByteString> end;
      do {
        done = judgeSome(entries, done);
        end = done < entries.size() ? Optional.of(entries.get(done - 1).key()) : scanned.next();
      } while (done < entries.size() && !isFull(end));
      if (end.isEmpty() || isFull(end) || count >= entriesMax) {
        return upTo(end);
      }
    }
  }

  /** Reads the rows of the next entries in one round, and returns the position after them. */
  private int judgeSome(List<ScanPage.Row> entries, int from) {
    long room = Math.ceilDiv(PAGE_BYTES - bytes, rowBytesMax);
    int missing = judged.isEmpty() ? wanted : Math.max(wanted - held.size(), REFILL_ROWS);
    int rowsMax = Math.clamp(Math.min(room, missing), 1, TableSource.ROWS_MAX);
    Map<ByteString, ByteString> entryOfRow = new LinkedHashMap<>();
    int at = from;
    // The history can add several entries with one key, and a page must not end among them.
    while (at < entries.size()
        && (entryOfRow.size() < rowsMax
            || entries.get(at).key().equals(entries.get(at - 1).key()))) {
      ScanPage.Row entry = entries.get(at++);
      ByteString row = reads.layout.rowOf(entry.value());
      if (!isReturned.test(row) && judged.add(row)) {
        entryOfRow.put(row, entry.key());
      }
    }
    if (!entryOfRow.isEmpty()) {
      Map<ByteString, VersionedValue> found = reads.rows(List.copyOf(entryOfRow.keySet()));
      entryOfRow.forEach((row, entry) -> {
        if (found.containsKey(row)) {
          judge(entry, new ScanPage.Row(row, found.get(row)));
        }
      });
    }
    return at;
  }

  private void judge(ByteString scanned, ScanPage.Row row) {
    try {
      Optional<ByteString> present = reads.layout.storedEntry(reads.index, row.key(), row.value());
      if (present.isPresent() && scan.covers(present.get(), Optional.empty())) {
        hold(new Match(present.get(), row, Optional.empty()));
      }
    } catch (FlotillaException unreadable) {
      hold(new Match(scanned, row, Optional.of(unreadable)));
    }
  }

  private void hold(Match match) {
    int size = match.row.value().storedBytes().size();
    held.add(match);
    bytes += size;
    rowBytesMax = Math.max(rowBytesMax, size);
  }

  private boolean isFull(Optional<ByteString> end) {
    return bytes >= PAGE_BYTES || (held.size() >= wanted && sortedUpTo(end).size() >= wanted);
  }

  private Result upTo(Optional<ByteString> end) {
    List<Match> matches = sortedUpTo(end);
    return matches.size() > wanted
        ? new Result(matches.subList(0, wanted), Optional.of(matches.get(wanted - 1).entry))
        : new Result(matches, end);
  }

  private List<Match> sortedUpTo(Optional<ByteString> end) {
    return held.stream()
        .filter(match -> end.isEmpty() || scan.order.compare(match.entry, end.get()) <= 0)
        .sorted(Comparator.comparing(Match::entry, scan.order))
        .toList();
  }
}
