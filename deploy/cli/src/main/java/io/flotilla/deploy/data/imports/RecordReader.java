package io.flotilla.deploy.data.imports;

import io.flotilla.base.text.TextException;
import java.io.IOException;
import java.util.Optional;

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
}
