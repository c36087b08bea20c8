package io.flotilla.client.scan;

import com.google.protobuf.ByteString;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;

/** The rows that one owner of a view has sent and no page has taken yet. Owned by the loop. */
final class OwnerRows {
  final List<Integer> shards;

  private final ArrayDeque<KeyValue> rows = new ArrayDeque<>();
  private final boolean wantsValues;

  /** The row after those, if its value was too large to be fetched before its turn. */
  private Optional<KeyValue> large = Optional.empty();

  private ScanResponse positions = ScanResponse.getDefaultInstance();
  private ByteString after;
  private long bytes;
  private boolean hasMore = true;

  OwnerRows(List<Integer> shards, ScanRequest range) {
    this.shards = shards;
    this.wantsValues = !range.hasValueBytes();
    this.after = range.getAfter();
  }

  /** Where its next request begins. */
  ByteString after() {
    return after;
  }

  /** Its last response without the rows. */
  ScanResponse positions() {
    return positions;
  }

  boolean isFinished() {
    return rows.isEmpty() && !hasMore;
  }

  /** Whether it has more rows, and holds at most {@code heldMax} bytes of them. */
  boolean isLow(long heldMax) {
    return hasMore && large.isEmpty() && bytes <= heldMax;
  }

  boolean isNextWhole() {
    return !rows.isEmpty();
  }

  /** Its next row, which may lack its value. There must be one. */
  KeyValue next() {
    return rows.isEmpty() ? large.orElseThrow() : rows.element();
  }

  /** What a row counts towards a page. */
  long bytesOf(KeyValue row) {
    return (long) row.getKey().size()
        + row.getValue().size()
        + (wantsValues ? row.getOmittedBytes() : 0);
  }

  KeyValue take() {
    bytes -= bytesOf(rows.element());
    return rows.remove();
  }

  void add(ScanResponse response) {
    positions = response.toBuilder().clearRows().clearMore().build();
    hasMore = response.getMore();
    large = Optional.empty();
    for (KeyValue row : response.getRowsList()) {
      if (wantsValues && row.getOmittedBytes() > 0) {
        large = Optional.of(row);
        hasMore = true;
        return;
      }
      rows.add(row);
      bytes += bytesOf(row);
      after = row.getKey();
    }
  }
}
