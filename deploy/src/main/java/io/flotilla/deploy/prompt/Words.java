package io.flotilla.deploy.prompt;

import io.flotilla.deploy.shell.ByteText;
import io.flotilla.deploy.shell.CommandFailure;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Splits a line at white space. Quotes group words. Outside single quotes, a backslash protects a
 * space, a quote or a backslash, and \xHH is a byte, as scan prints it. Pure.
 */
final class Words {
  private static final char UNQUOTED = ' ';
  private static final String ESCAPABLE = " '\"\\";
  private static final Pattern HEX = Pattern.compile("x\\p{XDigit}{2}");

  private Words() {}

  /** The words as {@link ByteText}; none for a comment. */
  static List<String> of(String line) {
    if (line.stripLeading().startsWith("#")) {
      return List.of();
    }
    List<String> words = new ArrayList<>();
    int at = 0;
    while (at < line.length()) {
      at = isBlank(line.charAt(at)) ? at + 1 : word(line, at, words);
    }
    return words;
  }

  /** Adds the word at {@code start} and returns its end. */
  private static int word(String line, int start, List<String> words) {
    StringBuilder word = new StringBuilder();
    char quote = UNQUOTED;
    int at = start;
    while (at < line.length() && (quote != UNQUOTED || !isBlank(line.charAt(at)))) {
      char next = line.charAt(at++);
      if (next == '\\' && quote != '\'') {
        at = escape(line, at, word);
      } else if (quote == UNQUOTED && (next == '\'' || next == '"')) {
        quote = next;
      } else if (next == quote) {
        quote = UNQUOTED;
      } else {
        word.append(next);
      }
    }
    if (quote != UNQUOTED) {
      throw CommandFailure.usage("the quote %c is not closed", quote);
    }
    words.add(word.toString());
    return at;
  }

  private static int escape(String line, int at, StringBuilder word) {
    if (HEX.matcher(line).region(at, line.length()).lookingAt()) {
      word.append(ByteText.of(HexFormat.of().parseHex(line.substring(at + 1, at + 3))));
      return at + 3;
    }
    if (at == line.length() || ESCAPABLE.indexOf(line.charAt(at)) < 0) {
      throw CommandFailure.usage("unknown escape: write \\\\ for a backslash, or \\xHH for a byte");
    }
    word.append(line.charAt(at));
    return at + 1;
  }

  private static boolean isBlank(char each) {
    return each == ' ' || each == '\t';
  }
}
