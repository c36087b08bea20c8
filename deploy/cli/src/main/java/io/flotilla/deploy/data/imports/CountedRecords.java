package io.flotilla.deploy.data.imports;

import io.flotilla.base.text.TextException;
import java.io.IOException;
import java.util.Optional;

/** The second reading of a file, which must have as many records as the first. One thread. */
final class CountedRecords implements RecordReader {
  private final RecordReader records;
  private final long expected;
  private long read;

  CountedRecords(RecordReader records, long expected) {
    this.records = records;
    this.expected = expected;
  }

  @Override
  public Optional<ImportRecord> next() throws IOException {
    Optional<ImportRecord> next = records.next();
    if (next.isPresent()) {
      read++;
    } else if (read != expected) {
      throw new TextException(line(), "the number of records is " + read + ", not " + expected);
    }
    return next;
  }

  @Override
  public long line() {
    return records.line();
  }
}
