package io.flotilla.bench.measure;

import io.flotilla.bench.stats.Ratio;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A Markdown table, padded so that it also reads well in a terminal. */
final class Table {
  private static final String INSIGNIFICANT = "†";

  private final List<List<String>> rows = new ArrayList<>();
  private final boolean[] isNumeric;

  Table(String... columns) {
    rows.add(List.of(columns));
    isNumeric = new boolean[columns.length];
  }

  void row(Object... cells) {
    List<String> row = new ArrayList<>();
    for (Object cell : cells) {
      isNumeric[row.size()] |= cell instanceof Number || cell instanceof Ratio;
      row.add(cell(cell));
    }
    rows.add(row);
  }

  @Override
  public String toString() {
    List<String> lines = new ArrayList<>();
    rows.forEach(row -> lines.add(line(column -> " " + padded(row.get(column), column) + " ")));
    lines.add(1, line(column -> "-".repeat(width(column) + 1) + (isNumeric[column] ? ":" : "-")));
    return withFootnote(lines);
  }

  static String cell(Object value) {
    boolean isInsignificant = value instanceof Ratio ratio && ratio.holds(1);
    return Text.of(value) + (isInsignificant ? " " + INSIGNIFICANT : "");
  }

  /** Joins the lines of a table, and explains the mark of its cells if any has it. */
  static String withFootnote(List<String> lines) {
    String table = String.join("\n", lines);
    return table.contains(INSIGNIFICANT)
        ? Text.line(
            "%s\n\n%s The difference is not significant, because the confidence interval includes 1.",
            table, INSIGNIFICANT)
        : table;
  }

  private String line(IntFunction<String> cell) {
    return IntStream.range(0, isNumeric.length)
        .mapToObj(cell)
        .collect(Collectors.joining("|", "|", "|"));
  }

  private String padded(String cell, int column) {
    String spaces = " ".repeat(width(column) - cell.length());
    return isNumeric[column] ? spaces + cell : cell + spaces;
  }

  private int width(int column) {
    return rows.stream().mapToInt(row -> row.get(column).length()).max().orElseThrow();
  }
}
