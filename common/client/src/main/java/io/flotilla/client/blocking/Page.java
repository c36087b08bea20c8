package io.flotilla.client.blocking;

import java.util.List;
import java.util.Optional;

/**
 * Some consecutive rows of a range.
 *
 * @param rows in the direction of the scan
 * @param next the cursor for the following page, which is safe in a URL; empty after the last page.
 *     It never expires. It is not encrypted, and shows the key of the last row.
 */
public record Page<K, V>(List<Row<K, V>> rows, Optional<String> next) {
  /** Copies the rows. */
  public Page {
    rows = List.copyOf(rows);
  }
}
