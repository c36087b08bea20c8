package io.flotilla.deploy.data.imports;

import io.flotilla.base.text.TextException;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Predicate;

/** The records of a file, in order. One thread. */
public interface RecordReader {
  /**
   * The next record; empty after the last.
   *
   * @throws TextException if a line is not a record that a server would accept
   */
  Optional<ImportRecord> next() throws IOException;

  /** The line on which the last record began. */
  long line();

  /** These records without those that pass the test. */
  default RecordReader without(Predicate<ImportRecord> isLeftOut) {
    RecordReader all = this;
    return new RecordReader() {
      @Override
      public Optional<ImportRecord> next() throws IOException {
        Optional<ImportRecord> next = all.next();
        while (next.isPresent() && isLeftOut.test(next.get())) {
          next = all.next();
        }
        return next;
      }

      @Override
      public long line() {
        return all.line();
      }
    };
  }
}
