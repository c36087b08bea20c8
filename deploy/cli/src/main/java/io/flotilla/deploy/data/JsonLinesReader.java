package io.flotilla.deploy.data;

import io.flotilla.base.text.TextLines;
import io.flotilla.copies.line.BadRecord;
import io.flotilla.copies.line.JsonLine;
import java.io.IOException;
import java.util.Optional;

/** Reads one {@link JsonLine} from each line that is not blank. */
public final class JsonLinesReader implements RecordReader {
  private final TextLines lines;

  public JsonLinesReader(TextLines lines) {
    this.lines = lines;
  }

  @Override
  public Optional<ImportRecord> next() throws IOException {
    Optional<String> line = lines.nextNonBlank();
    if (line.isEmpty()) {
      return Optional.empty();
    }
    try {
      JsonLine.Change record = JsonLine.readRecord(line.get());
      ImportRecord found =
          new ImportRecord(record.key(), record.value().orElseThrow(), record.expiresAt());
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
