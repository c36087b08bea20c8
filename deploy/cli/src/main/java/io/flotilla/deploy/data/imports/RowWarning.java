package io.flotilla.deploy.data.imports;

import com.google.protobuf.ByteString;
import io.flotilla.deploy.command.ByteEscapes;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.Set;
import java.util.regex.Pattern;

/** A valid row of TSV or CSV that the user may have meant differently. */
enum RowWarning {
  ENCODING("not UTF-8; to convert the text give --encoding, as in --encoding windows-1252"),
  HEADER("looks like a header; to skip the first row give --header"),
  SKIPPED("this row was skipped as a header"),
  ESCAPES("\\\\ and \\xHH are stored as written; if scan wrote this file, give --escaped"),
  SWAPPED("looks like a header with the value first; the first column is the key"),
  TITLE("the first row has no value and may be a title; to skip it give --header"),
  QUOTES("a cell begins with a quote; to remove a spreadsheet's quotes give --quoted"),
  COLUMNS("more than two columns; the value is everything after the first tab"),
  CARRIAGE_RETURN("a carriage return inside the line; the file may mix line ends"),
  SPACES("a cell begins or ends with a space");

  private static final Pattern KEY_TITLE = Pattern.compile("(?i)\\W*+(keys?|id|name)\\W*+");
  private static final Pattern VALUE_TITLE =
      Pattern.compile("(?i)\\W*+(values?|val)[^\\w\t]*+(\t.*)?");

  /** The two bytes of U+00A0. */
  private static final String NO_BREAK_SPACE = "\u00c2\u00a0";

  private final String text;

  RowWarning(String text) {
    this.text = text;
  }

  String text() {
    return text;
  }

  /** The warnings about the layout of one row, whose cells have one character for each byte. */
  static Set<RowWarning> of(String key, String value, boolean isQuoted) {
    Set<RowWarning> found = EnumSet.noneOf(RowWarning.class);
    if (KEY_TITLE.matcher(key).matches() && VALUE_TITLE.matcher(value).matches()) {
      found.add(HEADER);
    }
    if (VALUE_TITLE.matcher(key).matches() && KEY_TITLE.matcher(value).matches()) {
      found.add(SWAPPED);
    }
    if (!isQuoted && (key.startsWith("\"") || value.startsWith("\""))) {
      found.add(QUOTES);
    }
    if (!isQuoted && hasEscapes(key + "\t" + value)) {
      found.add(ESCAPES);
    }
    if (!isQuoted && value.contains("\t")) {
      found.add(COLUMNS);
    }
    if (key.contains("\r") || value.contains("\r")) {
      found.add(CARRIAGE_RETURN);
    }
    if (isPadded(key) || isPadded(value)) {
      found.add(SPACES);
    }
    return found;
  }

  /** Whether {@code cell} is a usual title of a column of keys. */
  static boolean isKeyTitle(String cell) {
    return KEY_TITLE.matcher(cell).matches();
  }

  /** Whether the row has backslashes, and only such as {@code scan} writes. */
  private static boolean hasEscapes(String row) {
    return row.contains("\\")
        && ByteEscapes.unescaped(ByteString.copyFrom(row, StandardCharsets.ISO_8859_1)).isPresent();
  }

  private static boolean isPadded(String cell) {
    return cell.startsWith(" ")
        || cell.endsWith(" ")
        || cell.startsWith(NO_BREAK_SPACE)
        || cell.endsWith(NO_BREAK_SPACE);
  }
}
