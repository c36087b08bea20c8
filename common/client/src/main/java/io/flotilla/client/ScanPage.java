package io.flotilla.client;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;

/**
 * One page of a scan, in ascending unsigned byte order.
 *
 * @param rows keys with their values
 * @param next the token for the next page; empty after the last page
 */
public record ScanPage(List<Row> rows, Optional<ByteString> next) {
  public ScanPage {
    rows = List.copyOf(rows);
  }

  /** One key with its value. */
  public record Row(ByteString key, VersionedValue value) {}
}
