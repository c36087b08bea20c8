package io.flotilla.deploy.view;

import com.fasterxml.jackson.core.JsonGenerator;
import io.flotilla.base.text.Printable;
import java.io.IOException;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Rows with named columns, printed as text or as a JSON array of objects. One thread. */
public final class Table {
  private final List<String> names;
  private final List<List<Object>> rows = new ArrayList<>();

  /** A table with these columns. */
  public Table(String... names) {
    this.names = List.of(names);
  }

  /** Adds a row: numbers, texts, booleans, or lists of numbers or texts. */
  public void row(Object... values) {
    rows.add(List.of(values));
  }

  /** Prints all rows. */
  public void print(PrintStream out, Format format) throws IOException {
    if (format == Format.JSON) {
      JsonText.print(out, this::write);
    } else {
      printText(out);
    }
  }

  private void printText(PrintStream out) {
    int[] widths = new int[names.size()];
    List<List<String>> lines = new ArrayList<>();
    lines.add(names);
    rows.forEach(row -> lines.add(row.stream().map(Table::text).toList()));
    for (List<String> line : lines) {
      for (int i = 0; i < widths.length; i++) {
        widths[i] = Math.max(widths[i], line.get(i).length());
      }
    }
    for (List<String> line : lines) {
      StringBuilder text = new StringBuilder();
      for (int i = 0; i < widths.length; i++) {
        text.append(line.get(i));
        text.append(" ".repeat(widths[i] - line.get(i).length() + 2));
      }
      out.println(text.toString().stripTrailing());
    }
  }

  /** Writes all rows as an array of objects. */
  public void write(JsonGenerator json) throws IOException {
    json.writeStartArray();
    for (List<Object> row : rows) {
      json.writeStartObject();
      for (int i = 0; i < names.size(); i++) {
        json.writeFieldName(names.get(i));
        write(json, row.get(i));
      }
      json.writeEndObject();
    }
    json.writeEndArray();
  }

  private static void write(JsonGenerator json, Object value) throws IOException {
    if (value instanceof Integer || value instanceof Long) {
      json.writeNumber(((Number) value).longValue());
    } else if (value instanceof Number number) {
      json.writeNumber(number.doubleValue());
    } else if (value instanceof Boolean flag) {
      json.writeBoolean(flag);
    } else if (value instanceof List<?> list) {
      json.writeStartArray();
      for (Object each : list) {
        write(json, each);
      }
      json.writeEndArray();
    } else {
      json.writeString(value.toString());
    }
  }

  /** Writes a field that holds numbers or texts. */
  static void writeList(JsonGenerator json, String name, List<?> values) throws IOException {
    json.writeFieldName(name);
    write(json, values);
  }

  private static String text(Object value) {
    if (value instanceof Double number) {
      return String.format(Locale.ROOT, "%.1f", number);
    }
    if (value instanceof List<?> list) {
      return Printable.of(String.join(",", list.stream().map(Object::toString).toList()));
    }
    return Printable.of(value.toString());
  }

  /** How results are printed. */
  public enum Format {
    TABLE,
    JSON;

    /** As it is written on the command line. */
    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }
}
