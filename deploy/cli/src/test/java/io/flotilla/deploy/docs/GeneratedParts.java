package io.flotilla.deploy.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parts of a reference page that are written from the code. Each stands between the comments
 * "generated: NAME" and "end". People write the rest of the page.
 */
public final class GeneratedParts {
  private static final String REGENERATE = "flotilla.regenerate";
  private static final Pattern PART =
      Pattern.compile("(?s)(<!-- generated: (.*?) -->\n).*?(<!-- end -->)");

  private GeneratedParts() {}

  /**
   * Fails unless every part of the page is what {@code generator} gives for its name. With {@code
   * -Dflotilla.regenerate}, it first rewrites the page.
   *
   * @return the text of the page
   */
  public static String assertCurrent(String page, Class<?> test, UnaryOperator<String> generator)
      throws IOException {
    Path file = Checkout.ROOT.resolve(page);
    String text = Files.readString(file);
    assertThat(PART.matcher(text).results().map(part -> part.group(2)))
        .isNotEmpty()
        .doesNotHaveDuplicates();
    String current =
        PART.matcher(text)
            .replaceAll(part ->
                Matcher.quoteReplacement(
                    part.group(1)
                        + "\n"
                        + generator.apply(part.group(2)).strip()
                        + "\n\n"
                        + part.group(3)));
    if (System.getProperty(REGENERATE) != null) {
      Files.writeString(file, current);
    }
    assertThat(file)
        .as(
            "%s is outdated. Regenerate it with: mvn -q test -pl deploy/cli -am -Dtest=%s"
                + " -Dsurefire.failIfNoSpecifiedTests=false -D%s",
            page, test.getSimpleName(), REGENERATE)
        .hasContent(current);
    return current;
  }

  /** A Markdown table. */
  public static String table(List<String> header, List<List<String>> rows) {
    StringBuilder table = new StringBuilder(row(header));
    table.append("|---".repeat(header.size())).append("|\n");
    rows.forEach(cells -> table.append(row(cells)));
    return table.toString();
  }

  /** A help text as a table cell, which has no closing period. */
  public static String phrase(String help) {
    return help.replaceFirst("\\.$", "");
  }

  private static String row(List<String> cells) {
    return "| "
        + String.join(" | ", cells.stream().map(cell -> cell.replace("|", "\\|")).toList())
        + " |\n";
  }
}
