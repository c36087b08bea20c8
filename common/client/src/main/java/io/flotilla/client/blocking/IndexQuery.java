package io.flotilla.client.blocking;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.blocking.IndexPage.Match;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The queries that have one result: a page, a count, and the row of a unique tuple. */
record IndexQuery<V>(IndexReads<V> reads) {
  /** Each further try needs another row to take the tuple during the one before. */
  private static final int LOOK_UPS_MAX = 64;

  /** The rows of some entries, and the entry after which the count goes on. */
  private record Counted(Set<ByteString> rows, Optional<ByteString> next) {}

  /** A page of rows, whose token is the key of an entry. */
  ScanPage page(Range entries) {
    entries.check();
    IndexPage.Result page =
        reads.whileReady(
            IndexPage.Result.EMPTY,
            () -> new IndexPage<>(reads, entries, _ -> false).read(Integer.MAX_VALUE));
    return new ScanPage(page.matches().stream().map(Match::readable).toList(), page.next());
  }

  long count(Range entries) {
    entries.check();
    long most = entries.rowsMax().isPresent() ? entries.rowsMax().getAsInt() : Long.MAX_VALUE;
    ReturnedRows earlier = new ReturnedRows();
    long count = 0;
    for (Range rest = entries; ; ) {
      Range range = rest;
      Counted some =
          reads.whileReady(new Counted(Set.of(), Optional.empty()), () -> countSome(range));
      List<ByteString> rows = some.rows.stream().filter(row -> !earlier.contains(row)).toList();
      count += rows.size();
      if (some.next.isEmpty() || count >= most) {
        return Math.min(count, most);
      }
      rows.forEach(earlier::add);
      rest = entries.after(some.next.get());
    }
  }

  /** It trusts an entry, unless that may have outlived its row. */
  private Counted countSome(Range range) {
    EntryScan scan = reads.scanOf(range);
    ScanPage entries = reads.entries(scan, range.request().getLimit());
    Set<ByteString> rows = new HashSet<>();
    Set<ByteString> doubted = new HashSet<>();
    for (ScanPage.Row entry : entries.rows()) {
      (TableLayout.mayOutliveRow(entry.value()) ? doubted : rows)
          .add(reads.layout.rowOf(entry.value()));
    }
    for (List<ByteString> some :
        Lists.partition(doubted.stream().sorted(scan.order).toList(), TableSource.ROWS_MAX)) {
      Map<ByteString, VersionedValue> found = reads.rows(some);
      for (ByteString row : some) {
        Optional<ByteString> present =
            Optional.ofNullable(found.get(row))
                .flatMap(value -> reads.layout.storedEntry(reads.index, row, value));
        if (present.isPresent() && scan.covers(present.get(), entries.next())) {
          rows.add(row);
        }
      }
    }
    return new Counted(rows, entries.next());
  }

  Optional<ScanPage.Row> lookUp(ByteString entry) {
    return reads.whileReady(
        Optional.empty(), () -> KeyLimits.isKey(entry) ? holder(entry) : Optional.empty());
  }

  /**
   * A row that does not fit may have handed its tuple to another one, which the entry then names.
   */
  private Optional<ScanPage.Row> holder(ByteString key) {
    Optional<VersionedValue> entry = reads.entry(key);
    for (int tries = 0; entry.isPresent(); tries++) {
      ByteString row = reads.layout.rowOf(entry.get());
      Optional<VersionedValue> found = Optional.ofNullable(reads.rows(List.of(row)).get(row));
      if (reads.layout.fits(reads.index, key, row, found)) {
        return found.map(value -> new ScanPage.Row(row, value));
      }
      Optional<VersionedValue> again = reads.entry(key);
      if (again.equals(entry)) {
        break;
      } else if (tries == LOOK_UPS_MAX) {
        throw new FlotillaException(
            Code.BUSY, "a tuple of " + reads.index + " keeps changing rows");
      }
      entry = again;
    }
    return Optional.empty();
  }
}
