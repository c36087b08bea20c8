package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.v1.FailedCondition;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.TransactResponse;
import io.flotilla.v1.WriteReport;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * The result of a {@link Transaction}.
 *
 * @param succeeded whether all compares held
 * @param rows the keys that were read and existed, as they were before the transaction's writes, in
 *     the order of the reads
 * @param failed a condition that did not hold. It is a hint that the answer to a retry may lack, so
 *     {@link #equals} ignores it
 * @param reports those that {@link Transaction#report} has asked for, if it has succeeded
 */
public record TransactionResult(
    boolean succeeded,
    List<KeyValue> rows,
    Optional<FailedCondition> failed,
    List<WriteReport> reports) {
  /** Copies the lists. */
  public TransactionResult {
    rows = List.copyOf(rows);
    reports = List.copyOf(reports);
  }

  /** A result that names no condition and has no reports. */
  public TransactionResult(boolean succeeded, List<KeyValue> rows) {
    this(succeeded, rows, Optional.empty(), List.of());
  }

  /** Converts a server's response. */
  public static TransactionResult of(TransactResponse response) {
    return new TransactionResult(
        response.getSucceeded(),
        response.getRowsList(),
        response.hasFailed() ? Optional.of(response.getFailed()) : Optional.empty(),
        response.getReportsList());
  }

  /** The result as a server sends it. */
  @Internal
  public TransactResponse response() {
    TransactResponse.Builder response =
        TransactResponse.newBuilder()
            .setSucceeded(succeeded)
            .addAllRows(rows)
            .addAllReports(reports);
    failed.ifPresent(response::setFailed);
    return response.build();
  }

  /** The sum and version of a {@linkplain Transaction#report reported} key, after a success. */
  public Optional<Written> written(ByteString key) {
    return reports.stream()
        .filter(report -> report.getKey().equals(key))
        .findFirst()
        .map(report -> new Written(() -> report));
  }

  /** What the transaction read for {@code key}. Empty if the key was absent or was not read. */
  public Optional<VersionedValue> get(ByteString key) {
    return rows.stream()
        .filter(row -> row.getKey().equals(key))
        .findFirst()
        .map(row -> new VersionedValue(row.getValue(), row.getVersion(), row.getCollection()));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof TransactionResult that
        && succeeded == that.succeeded
        && rows.equals(that.rows)
        && reports.equals(that.reports);
  }

  @Override
  public int hashCode() {
    return Objects.hash(succeeded, rows, reports);
  }
}
