package io.flotilla.deploy.data.imports;

import io.flotilla.base.text.TextLines;
import io.flotilla.copies.line.BadRecord;
import io.flotilla.copies.line.JsonLine;
import java.io.IOException;
import java.util.Optional;

/** Reads one {@link JsonLine} from each line that is not blank. */
public final class JsonLinesReader implements RecordReader {
  private final TextLines lines;

  private Optional<String> taken;

  public JsonLinesReader(TextLines lines) {
    this(lines, Optional.empty());
  }

  /** A reader whose first line, {@code taken}, has been read from {@code lines} already. */
  JsonLinesReader(TextLines lines, Optional<String> taken) {
    this.lines = lines;
    this.taken = taken;
  }

  @Override
  public Optional<ImportRecord> next() throws IOException {
    Optional<String> line = taken.isPresent() ? taken : lines.nextNonBlank();
    taken = Optional.empty();
    if (line.isEmpty()) {
      return Optional.empty();
    }
    try {
      ImportRecord found = ImportRecord.of(JsonLine.readRecord(line.get()));
      found.check();
      return Optional.of(found);
    } catch (BadRecord bad) {
      throw bad.at(line());
    }
  }

  @Override
  public long line() {
    return lines.line();
  }
}
