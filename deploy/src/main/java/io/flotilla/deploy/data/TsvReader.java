package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.TextLines;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * Reads tab-separated records: the key ends at the first tab, and the rest is the value.
 *
 * <p>Lines are held in Latin-1, one character for each byte, so that any bytes survive.
 */
final class TsvReader implements RecordReader {
  private final TextLines lines;
  private final boolean isQuoted;
  private final ObjLongConsumer<TsvWarning> warnings;
  private boolean isHeaderNext;
  private boolean followsQuotedCell;
  private long line;

  /** The unread part of the current line. */
  private String rest = "";

  TsvReader(
      TextLines lines, boolean hasHeader, boolean isQuoted, ObjLongConsumer<TsvWarning> warnings) {
    this.lines = lines;
    this.isHeaderNext = hasHeader;
    this.isQuoted = isQuoted;
    this.warnings = warnings;
  }

  @Override
  public Optional<ImportRecord> next() throws IOException {
    try {
      while (nextLine()) {
        if (isBlankRow()) {
          continue;
        }
        line = lines.line();
        Row row = isQuoted ? quotedRow() : plainRow();
        if (!isHeaderNext) {
          return Optional.of(checked(row));
        }
        isHeaderNext = false;
      }
      return Optional.empty();
    } catch (BadRecord bad) {
      throw bad.at(line);
    }
  }

  @Override
  public long line() {
    return line;
  }

  private boolean nextLine() throws IOException {
    Optional<byte[]> next = lines.nextBytes();
    rest = next.map(bytes -> new String(bytes, StandardCharsets.ISO_8859_1)).orElse("");
    return next.isPresent();
  }

  /** Spreadsheets write an empty row as tabs. Spaces before a tab are a key. */
  private boolean isBlankRow() {
    return rest.isBlank() && rest.indexOf('\t') < 1;
  }

  private ImportRecord checked(Row row) throws BadRecord {
    ImportRecord found = new ImportRecord(bytes(row.key()), bytes(row.value()));
    found.check();
    if (!found.key().isValidUtf8() || !found.value().isValidUtf8()) {
      warnings.accept(TsvWarning.ENCODING, line);
    }
    if (line == 1 && row.value().isBlank()) {
      warnings.accept(TsvWarning.TITLE, line);
    }
    TsvWarning.of(row.key(), row.value(), isQuoted).forEach(each -> warnings.accept(each, line));
    return found;
  }

  private Row plainRow() throws BadRecord {
    int tab = rest.indexOf('\t');
    if (tab < 0) {
      throw noTab(rest);
    }
    followsQuotedCell = rest.startsWith("\"", tab + 1);
    return new Row(rest.substring(0, tab), rest.substring(tab + 1));
  }

  private Row quotedRow() throws IOException, BadRecord {
    String key = cell();
    if (rest.isEmpty()) {
      throw noTab(key);
    }
    rest = rest.substring(1);
    String value = cell();
    if (!rest.isBlank()) {
      throw new BadRecord("more than two columns");
    }
    return new Row(key, value);
  }

  private String cell() throws IOException, BadRecord {
    if (rest.startsWith("\"")) {
      String cell = quotedCell();
      if (!rest.isEmpty() && !rest.startsWith("\t")) {
        throw new BadRecord("no tab after a closing quote; write a quote in a cell as \"\"");
      }
      return cell;
    }
    int tab = rest.indexOf('\t');
    String cell = tab < 0 ? rest : rest.substring(0, tab);
    rest = rest.substring(cell.length());
    return cell;
  }

  private String quotedCell() throws IOException, BadRecord {
    StringBuilder cell = new StringBuilder();
    int from = 1;
    while (true) {
      int quote = rest.indexOf('"', from);
      cell.append(rest, from, quote < 0 ? rest.length() : quote);
      if (quote < 0) {
        if (cell.length() > TextLines.LINE_BYTES_MAX || !nextLine()) {
          throw new BadRecord("a quoted cell has no closing quote");
        }
        cell.append('\n');
        from = 0;
      } else if (rest.startsWith("\"\"", quote)) {
        cell.append('"');
        from = quote + 2;
      } else {
        rest = rest.substring(quote + 1);
        return cell.toString();
      }
    }
  }

  private BadRecord noTab(String text) {
    return new BadRecord("no tab between key and value" + hint(text));
  }

  private String hint(String text) {
    if (followsQuotedCell) {
      return " (if the quoted cell above continues here, give --quoted)";
    }
    if (text.startsWith("#") || text.startsWith("//")) {
      return " (a comment; TSV has none)";
    }
    if (text.startsWith("{")) {
      return " (for JSON give --format jsonl)";
    }
    return text.contains(",") || text.contains(";") ? " (save CSV as tab-separated text)" : "";
  }

  private static ByteString bytes(String cell) {
    return ByteString.copyFrom(cell, StandardCharsets.ISO_8859_1);
  }

  private record Row(String key, String value) {}
}
