package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.TransactResponse;
import java.util.List;
import java.util.Optional;

/**
 * The result of a {@link Transaction}.
 *
 * @param succeeded whether all compares held
 * @param rows the keys that were read and existed, as they were before the transaction's writes, in
 *     the order of the reads
 */
public record TransactionResult(boolean succeeded, List<KeyValue> rows) {
  /** Copies the rows. */
  public TransactionResult {
    rows = List.copyOf(rows);
  }

  /** Converts a server's response. */
  public static TransactionResult of(TransactResponse response) {
    return new TransactionResult(response.getSucceeded(), response.getRowsList());
  }

  /** What the transaction read for {@code key}. Empty if the key was absent or was not read. */
  public Optional<VersionedValue> get(ByteString key) {
    return rows.stream()
        .filter(row -> row.getKey().equals(key))
        .findFirst()
        .map(row -> new VersionedValue(row.getValue(), row.getVersion()));
  }
}
