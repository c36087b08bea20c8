package io.flotilla.deploy.data.imports;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.TextLines;
import io.flotilla.copies.line.BadRecord;
import io.flotilla.deploy.command.ByteEscapes;
import io.flotilla.deploy.data.imports.RowLayout.Cells;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Optional;
import java.util.function.ObjLongConsumer;
import java.util.regex.Pattern;

/**
 * Reads the records of a TSV or CSV file: the key ends at the first separator.
 *
 * <p>Lines are held in Latin-1, one character for each byte, so that any bytes survive.
 */
final class RowReader implements RecordReader {
  /** Excel's way to name the separator. */
  private static final Pattern DECLARATION = Pattern.compile("sep=[\\p{Punct}\t]");

  private final TextLines lines;
  private final RowLayout layout;
  private final ObjLongConsumer<RowWarning> warnings;
  private char separator;
  private boolean isSeparatorKnown;
  private boolean isFirstRow = true;
  private boolean isValueFirst;
  private boolean followsQuotedCell;
  private long line;

  /** Present if the first row became a record. */
  private Optional<HeaderDetector> first = Optional.empty();

  /** The unread part of the current line. */
  private String rest = "";

  RowReader(TextLines lines, RowLayout layout, ObjLongConsumer<RowWarning> warnings) {
    this.lines = lines;
    this.layout = layout;
    this.warnings = warnings;
    this.separator = layout.separator().orElse(',');
    this.isSeparatorKnown = layout.separator().isPresent();
  }

  @Override
  public Optional<ImportRecord> next() throws IOException {
    try {
      while (nextLine()) {
        if (isBlankRow()) {
          continue;
        }
        line = lines.line();
        if (isCsv() && isFirstRow && findSeparator()) {
          continue;
        }
        Row row = layout.isQuoted() ? quotedRow() : plainRow();
        boolean isHeader = isFirstRow && isHeader(row);
        first.ifPresent(above -> above.compare(row.key(), row.value()));
        if (isFirstRow && !isHeader && layout.cells() != Cells.ESCAPED) {
          first = Optional.of(new HeaderDetector(line, row.key(), row.value()));
        }
        isFirstRow = false;
        if (!isHeader) {
          return Optional.of(layout.cells() == Cells.ESCAPED ? unescaped(row) : checked(row));
        }
      }
      first
          .filter(HeaderDetector::looksLikeAHeader)
          .ifPresent(header -> warnings.accept(RowWarning.HEADER, header.line()));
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

  private boolean isCsv() {
    return layout.cells() == Cells.CSV;
  }

  /** Returns whether the line only names the separator. */
  private boolean findSeparator() throws BadRecord {
    boolean isDeclaration = line == 1 && DECLARATION.matcher(rest).matches();
    if (!isSeparatorKnown) {
      separator = isDeclaration ? rest.charAt(rest.length() - 1) : RowLayout.separatorOf(rest);
      isSeparatorKnown = true;
    }
    return isDeclaration;
  }

  /** Most CSV files have a header. In TSV such a row has always been a record. */
  private boolean isHeader(Row row) {
    if (layout.hasHeader()) {
      return true;
    }
    if (!isCsv()) {
      return false;
    }
    String titles = (row.key().strip() + "," + row.value().strip()).toLowerCase(Locale.ROOT);
    isValueFirst = titles.equals("value,key");
    boolean isObvious = isValueFirst || titles.equals("key,value");
    if (isObvious) {
      warnings.accept(RowWarning.SKIPPED, line);
    } else if (RowWarning.isKeyTitle(row.key())) {
      warnings.accept(RowWarning.HEADER, line);
    }
    return isObvious;
  }

  /** Spreadsheets write an empty row as separators. Spaces before a tab are a key. */
  private boolean isBlankRow() {
    if (isCsv()) {
      String empty = isSeparatorKnown ? " \t" + separator : " \t,;";
      return rest.chars().allMatch(each -> empty.indexOf(each) >= 0);
    }
    return rest.isBlank() && rest.indexOf('\t') < 1;
  }

  /** These rows come from {@code scan}, so every byte is meant and none needs a warning. */
  private static ImportRecord unescaped(Row row) throws BadRecord {
    Optional<ByteString> key = ByteEscapes.unescaped(bytes(row.key()));
    Optional<ByteString> value = ByteEscapes.unescaped(bytes(row.value()));
    if (key.isEmpty() || value.isEmpty()) {
      throw new BadRecord("a backslash begins neither \\\\ nor \\xHH; leave --escaped out");
    }
    ImportRecord found = new ImportRecord(key.get(), value.get());
    found.check();
    return found;
  }

  private ImportRecord checked(Row row) throws BadRecord {
    ImportRecord found = new ImportRecord(bytes(row.key()), bytes(row.value()));
    found.check();
    if (!found.key().isValidUtf8() || !found.value().isValidUtf8()) {
      warnings.accept(RowWarning.ENCODING, line);
    }
    if (line == 1 && row.value().isBlank()) {
      warnings.accept(RowWarning.TITLE, line);
    }
    RowWarning.of(row.key(), row.value(), layout.isQuoted())
        .forEach(each -> warnings.accept(each, line));
    return found;
  }

  private Row plainRow() throws BadRecord {
    int tab = rest.indexOf('\t');
    if (tab < 0) {
      throw noSeparator(rest);
    }
    followsQuotedCell = rest.startsWith("\"", tab + 1);
    return new Row(rest.substring(0, tab), rest.substring(tab + 1));
  }

  private Row quotedRow() throws IOException, BadRecord {
    String key = cell();
    if (rest.isEmpty()) {
      throw noSeparator(key);
    }
    rest = rest.substring(1);
    String value = cell();
    if (!rest.replace(separator, ' ').isBlank()) {
      throw new BadRecord("more than two columns");
    }
    return isValueFirst ? new Row(value, key) : new Row(key, value);
  }

  private String cell() throws IOException, BadRecord {
    if (rest.startsWith("\"")) {
      String cell = quotedCell();
      if (!rest.isEmpty() && rest.charAt(0) != separator) {
        throw new BadRecord(
            "no " + separatorName() + " after a closing quote; write a quote in a cell as \"\"");
      }
      return cell;
    }
    int end = rest.indexOf(separator);
    String cell = end < 0 ? rest : rest.substring(0, end);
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

  private BadRecord noSeparator(String text) {
    return new BadRecord("no " + separatorName() + " between key and value" + hint(text));
  }

  private String separatorName() {
    return separator == '\t' ? "tab" : "'" + separator + "'";
  }

  private String hint(String text) {
    if (followsQuotedCell) {
      return " (if the quoted cell above continues here, give --quoted)";
    }
    if (text.startsWith("#") || text.startsWith("//")) {
      return " (a comment; TSV and CSV have none)";
    }
    if (text.startsWith("{")) {
      return " (for JSON give --format jsonl)";
    }
    if (isCsv()) {
      return " (for another separator give --delimiter)";
    }
    return text.contains(",") || text.contains(";") ? " (for CSV give --format csv)" : "";
  }

  private static ByteString bytes(String cell) {
    return ByteString.copyFrom(cell, StandardCharsets.ISO_8859_1);
  }

  private record Row(String key, String value) {}
}
