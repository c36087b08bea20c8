package io.flotilla.client;

import io.flotilla.v1.WriteReport;
import java.util.OptionalLong;
import java.util.function.Supplier;

/**
 * What a committed transaction has made of a key. One from {@link TransactionScope#written} throws
 * {@link IllegalStateException} until its run has committed. Thread-safe.
 */
public final class Written {
  private final Supplier<WriteReport> report;

  /** Reads {@code report} whenever it is asked. */
  @Internal
  public Written(Supplier<WriteReport> report) {
    this.report = report;
  }

  /**
   * The number that the key had after the commit.
   *
   * @throws IllegalStateException unless the key's last write was an increment
   */
  public long sum() {
    WriteReport found = report.get();
    if (!found.hasSum()) {
      throw new IllegalStateException(
          "the last write of the key was no increment, so it has no sum");
    }
    return found.getSum();
  }

  /**
   * The version that the commit has given the key; 0 if it has removed the key. It is empty only if
   * the transaction has keys in several shards, and the key's group has failed after the decision.
   */
  public OptionalLong version() {
    WriteReport found = report.get();
    return found.hasVersion() ? OptionalLong.of(found.getVersion()) : OptionalLong.empty();
  }
}
