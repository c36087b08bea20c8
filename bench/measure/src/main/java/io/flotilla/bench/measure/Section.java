package io.flotilla.bench.measure;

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
  /** The part that writes this section. Its marker repeats the name. */
  final String part;

  /** Its rows for the README. */
  final Headline headline = new Headline();

  private final List<String> paragraphs = new ArrayList<>();
  private final Map<String, String> files = new LinkedHashMap<>();

  Section(String part) {
    this.part = part;
  }

  void add(Table table) {
    append(table.toString());
  }

  /** Adds a paragraph. Each {@code {}} stands for a value, which is formatted as in a table. */
  void add(String text, Object... values) {
    append(filled(text, values));
  }

  /** Prints a result that concerns only this run, and so stays out of the manual. */
  void print(String text, Object... values) {
    System.out.println("\n" + filled(text, values));
  }

  /** Adds a whole file of the manual, such as a chart. The path is relative to the checkout. */
  void attach(String path, String content) {
    files.put(path, content);
  }

  Map<String, String> files() {
    return files;
  }

  /** Ends the section with its command, its machine and its versions. */
  void sign(String options, Collection<String> versions, List<String> remarks) {
    add(
        "Measured with `bench/run {}` on {}, on {}. Versions: {}, JDK {}.{}",
        part + options,
        LocalDate.now(ZoneOffset.UTC),
        Linux.machine(),
        String.join(", ", versions),
        System.getProperty("java.version"),
        remarks.stream().map(remark -> "\n" + remark).collect(Collectors.joining()));
  }

  /** What stands between its markers. */
  String block() {
    return String.join("\n\n", paragraphs) + "\n";
  }

  /** It is printed at once, so that a later failure does not lose it. */
  private void append(String paragraph) {
    System.out.println("\n" + paragraph);
    paragraphs.add(paragraph);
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
