package io.flotilla.testkit;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.request.ReadRanges;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads the pages of the fake's scans. */
final class FakeScans {
  private static final int PAGE_BYTES_MAX = 1 << 20;

  private final FakeRows rows;
  private final FakeExpiry expiry;

  FakeScans(FakeRows rows, FakeExpiry expiry) {
    this.rows = rows;
    this.expiry = expiry;
  }

  ScanResponse page(ScanRequest scan) {
    ScanResponse.Builder page = rowsOf(scan);
    return scan.getWithRead()
        ? ReadRanges.described(scan, page, rows.positions(), new int[FakeRows.SHARDS])
        : page.build();
  }

  private ScanResponse.Builder rowsOf(ScanRequest scan) {
    ScanResponse.Builder page =
        ScanResponse.newBuilder()
            .setWatchToken(rows.token(0, rows.positions()).toString())
            .setRanged(scan.getReverse() || !scan.getFrom().isEmpty());
    IntStream.range(0, FakeRows.SHARDS).forEach(page::addCovered);
    long pageRoom =
        scan.getLimitBytes() == 0 ? PAGE_BYTES_MAX : Math.min(scan.getLimitBytes(), PAGE_BYTES_MAX);
    long valueRoom =
        scan.hasValueBytes() ? Integer.toUnsignedLong(scan.getValueBytes()) : Long.MAX_VALUE;
    for (KeyValue row : candidates(scan)) {
      KeyValue.Builder sent = row.toBuilder().setExpiresAtMs(expiry.dueMillis(row));
      valueRoom -= row.getValue().size();
      if (valueRoom < 0) {
        sent.clearValue().setOmittedBytes(row.getValue().size());
      }
      pageRoom -= sent.getKey().size() + sent.getValue().size();
      if (page.getRowsCount() == scan.getLimit() || (pageRoom < 0 && page.getRowsCount() > 0)) {
        return page.setMore(true);
      }
      page.addRows(sent);
    }
    return page;
  }

  /** One row more than the limit shows whether another page follows. */
  private List<KeyValue> candidates(ScanRequest scan) {
    return selected(scan).limit(scan.getLimit() + 1L).toList();
  }

  /** The rows of all remaining pages. */
  Stream<KeyValue> selected(ScanRequest scan) {
    NavigableMap<ByteString, KeyValue> ordered =
        scan.getReverse() ? rows.all().descendingMap() : rows.all();
    Map<ByteString, KeyValue> rest =
        scan.getAfter().isEmpty() ? ordered : ordered.tailMap(scan.getAfter(), false);
    return rest.values().stream().filter(row -> selects(scan, row.getKey()));
  }

  private static boolean selects(ScanRequest scan, ByteString key) {
    return (scan.getWithLockKeys()
            ? key.startsWith(scan.getPrefix())
            : FakeRows.shows(scan.getPrefix(), key))
        && KeyOrder.compare(key, scan.getFrom()) >= 0
        && (scan.getTo().isEmpty() || KeyOrder.compare(key, scan.getTo()) < 0);
  }
}
