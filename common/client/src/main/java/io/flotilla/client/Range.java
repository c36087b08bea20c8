package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.client.request.Requests;
import io.flotilla.client.request.Utf8;
import io.flotilla.v1.ScanRequest;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Selects the keys of a scan or a count. Immutable. The prefix and both bounds apply together. The
 * keys of locks are left out, unless the prefix reaches into them.
 *
 * <p>A bound is a whole key, so it starts with the prefix. A call with another bound fails with
 * INVALID_ARGUMENT, except that a scan or count takes a {@link #to} above the prefix with a
 * warning.
 *
 * <pre>{@code store.scan(Range.prefix("score/").reverse().first(10))}</pre>
 *
 * @param request the same selection as a message
 */
public record Range(ScanRequest request) {
  private static final int LIMIT_DEFAULT = 1_000;

  /**
   * As the limit of bytes, this arbitrary number says that the limit of rows ends the range. A
   * second component would break the record patterns of programs. Servers take it for 1 MiB.
   */
  private static final int FIRST_ROWS_MARK = 0x7F1257F1;

  /** All keys, ascending, at most 1,000 a page. */
  public static Range all() {
    return prefix(ByteString.EMPTY);
  }

  /** The keys that start with {@code prefix}. */
  public static Range prefix(ByteString prefix) {
    return new Range(Requests.scan(prefix, LIMIT_DEFAULT, Optional.empty()));
  }

  /** The keys that start with this text. */
  public static Range prefix(String prefix) {
    return prefix(Utf8.encode(prefix));
  }

  /** Sets the inclusive lower bound, for either direction. */
  public Range from(ByteString key) {
    return with(request.toBuilder().setFrom(key));
  }

  /** Sets the lower bound to text. */
  public Range from(String key) {
    return from(Utf8.encode(key));
  }

  /** Sets the exclusive upper bound, for either direction. Empty means none. */
  public Range to(ByteString key) {
    return with(request.toBuilder().setTo(key));
  }

  /** Sets the upper bound to text. */
  public Range to(String key) {
    return to(Utf8.encode(key));
  }

  /** Starts at the highest key. */
  public Range reverse() {
    return with(request.toBuilder().setReverse(true));
  }

  /** Rows have their keys and versions, and empty values. */
  public Range keysOnly() {
    return with(request.toBuilder().setValueBytes(0));
  }

  /**
   * Selects only the first 1 to 10,000 rows, in the direction of the scan. They come as one page,
   * whatever the limits of pages, and that page is the last.
   */
  public Range first(int rows) {
    return with(request.toBuilder().setLimit(rows).setLimitBytes(FIRST_ROWS_MARK));
  }

  /** The argument of {@link #first}; empty for all rows. */
  public OptionalInt rowsMax() {
    return request.getLimitBytes() == FIRST_ROWS_MARK
        ? OptionalInt.of(request.getLimit())
        : OptionalInt.empty();
  }

  /** Reads 1 to 10,000 rows at a time. The scan still goes on to the end of the range. */
  public Range pageSize(int rows) {
    return rowsMax().isPresent() ? this : with(request.toBuilder().setLimit(rows));
  }

  /**
   * Limits the keys and values of a page; its first row may be larger. The maximum, and the meaning
   * of 0, is 1 MiB.
   */
  public Range limitBytes(int bytes) {
    return rowsMax().isPresent() ? this : with(request.toBuilder().setLimitBytes(bytes));
  }

  /**
   * Continues after {@link ScanPage#next} of the previous page. That is a whole key, so a store
   * with a prefix needs {@code BlockingStore.page} instead.
   */
  public Range after(ByteString token) {
    return with(request.toBuilder().setAfter(token));
  }

  /** Throws INVALID_ARGUMENT if no cluster accepts this scan. Public for test fakes. */
  public void check() {
    Requests.checkScan(request);
  }

  private static Range with(ScanRequest.Builder changed) {
    return new Range(changed.build());
  }
}
