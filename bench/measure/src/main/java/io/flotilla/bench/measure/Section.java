package io.flotilla.bench.measure;

import io.flotilla.bench.page.Axis;
import io.flotilla.bench.page.Figure;
import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What one part adds to the manual. */
final class Section {
  /** The block whose marker has only the part's name. */
  static final String MAIN = "";

  /** The block for look-up, if the main one is for a buyer. Only it may name an earlier release. */
  static final String DETAILS = " details";

  /** The block for the README. */
  static final String HEADLINE = " headline";

  private static final int PLOT_HEIGHT = 260;

  /** The arguments of {@code bench/run} that write this section. Its marker repeats them. */
  private String arguments;

  /** Further options that the figures depend on. */
  private String named = "";

  private final Map<String, List<String>> paragraphs = new LinkedHashMap<>();
  private final Map<String, String> images = new LinkedHashMap<>();
  private String block = MAIN;

  Section(String arguments) {
    this.arguments = arguments;
  }

  /** Gives a run with this option a section of its own. */
  void dependsOn(String option) {
    arguments += " " + option;
  }

  /** Names an option below the section, which takes the place of a run without it. */
  void signWith(String option) {
    named += " " + option;
  }

  /** Chooses the block for what is added next. */
  void into(String chosen) {
    block = chosen;
  }

  void add(Table table) {
    append(table.toString());
  }

  /** Adds a paragraph. Each {@code {}} stands for a value, which is formatted as in a table. */
  void add(String text, Object... values) {
    append(filled(text, values));
  }

  /** Adds a plot of curves over the same values. */
  void plot(
      String file, String title, String unit, Axis across, Map<String, List<Figure.Point>> curves)
      throws IOException {
    double highest =
        curves.values().stream().flatMap(List::stream).mapToDouble(Figure.Point::y).max().orElse(1);
    Figure figure = new Figure(title, unit, PLOT_HEIGHT, across, Axis.over(highest * 1.1, 5));
    curves.forEach(figure::curve);
    images.put(file + ".svg", figure.image());
    append("![" + title + ": " + unit + "](../images/" + file + ".svg)");
  }

  static Figure.Point point(double x, double y) {
    return new Figure.Point(x, y, Text.of(y));
  }

  /** Ends the section with its command, its machine and its versions. */
  void sign(String options, Collection<String> versions, List<String> remarks) {
    if (paragraphs.containsKey(DETAILS)) {
      sign(MAIN, options, versions, List.of());
    }
    sign(paragraphs.containsKey(DETAILS) ? DETAILS : MAIN, options, versions, remarks);
  }

  private void sign(
      String signed, String options, Collection<String> versions, List<String> remarks) {
    into(signed);
    add(
        "`bench/run {}` measured this on {}, on {}. It used {} and JDK {}.{}",
        arguments + named + options,
        LocalDate.now(ZoneOffset.UTC),
        Linux.machine(),
        String.join(", ", versions),
        System.getProperty("java.version"),
        remarks.stream().map(remark -> "\n" + remark).collect(Collectors.joining()));
  }

  /** The texts by the names of their markers. */
  Map<String, String> blocks() {
    Map<String, String> blocks = new LinkedHashMap<>();
    paragraphs.forEach(
        (name, texts) -> blocks.put(arguments + name, String.join("\n\n", texts) + "\n"));
    return blocks;
  }

  Map<String, String> images() {
    return images;
  }

  /** It is printed at once, so that a later failure does not lose it. */
  private void append(String paragraph) {
    System.out.println("\n" + paragraph);
    paragraphs.computeIfAbsent(block, first -> new ArrayList<>()).add(paragraph);
  }

  private static String filled(String text, Object... values) {
    String[] pieces = text.strip().split("\\{}", -1);
    StringBuilder filled = new StringBuilder(pieces[0]);
    for (int i = 1; i < pieces.length; i++) {
      filled.append(Text.of(values[i - 1])).append(pieces[i]);
    }
    return filled.toString();
  }
}
