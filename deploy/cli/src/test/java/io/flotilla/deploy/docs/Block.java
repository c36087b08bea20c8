package io.flotilla.deploy.docs;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A fenced block of a page. An HTML comment on the line above it holds notes for the tests,
 * separated by semicolons:
 *
 * <ul>
 *   <li>{@code from PATH}: the Java is an excerpt of that file, and is compared with it.
 *   <li>{@code not run: REASON}: Java is only compiled, and commands are only parsed.
 *   <li>{@code output varies}: numbers and spacing may differ, and more lines may appear.
 *   <li>{@code keeps running}: the page goes on once the command has printed its first line.
 * </ul>
 *
 * @param line the number of the line with the opening fence
 */
record Block(String path, int line, List<String> notes, String language, String code) {
  private static final Pattern FENCED =
      Pattern.compile("(?m)^(?: *<!-- (.*) -->\n)? *```(.*)\n((?s:.*?))^ *```$");

  static List<Block> in(Page page) {
    return FENCED
        .matcher(page.text())
        .results()
        .map(match ->
            new Block(
                page.path(),
                (int) page.text().substring(0, match.start(3)).lines().count(),
                match.group(1) == null ? List.of() : List.of(match.group(1).split("; ")),
                match.group(2),
                match.group(3).stripIndent()))
        .toList();
  }

  static Stream<Block> all() {
    return Checkout.pages().stream().flatMap(page -> in(page).stream());
  }

  /** Pages for operators show commands that need other hosts or a broken cluster. */
  boolean isOnTeachingPage() {
    return path.matches("README\\.md|docs/(start|use)/.*");
  }

  boolean isJava() {
    return language.equals("java") && excerptOf().isEmpty();
  }

  boolean isTranscript() {
    return language.equals("console") && isOnTeachingPage();
  }

  boolean isRun() {
    return (isJava() || isTranscript()) && !isExcused();
  }

  boolean isExcused() {
    return note("not run: ").isPresent();
  }

  boolean varies() {
    return notes.contains("output varies");
  }

  boolean keepsRunning() {
    return notes.contains("keeps running");
  }

  Optional<String> excerptOf() {
    return note("from ");
  }

  private Optional<String> note(String start) {
    return notes.stream()
        .filter(note -> note.startsWith(start))
        .map(note -> note.substring(start.length()))
        .findFirst();
  }

  @Override
  public String toString() {
    return path + ":" + line;
  }
}
