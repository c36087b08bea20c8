package io.flotilla.deploy.setup;

import io.flotilla.base.text.TextException;
import io.flotilla.base.text.TextLines;
import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the bucket's variables. People write them for a shell, but systemd reads them, so only what
 * means the same to both is accepted. No message quotes a line.
 */
final class SecretsFile {
  private static final String BARE = "[^\\s'\"\\\\$`;&|<>()~]*";
  private static final String QUOTED = "'[^']*'|\"[^\"\\\\$`]*\"";
  private static final String NAME = "(?:export\\s+)?([A-Z][A-Z0-9_]*)=";
  private static final Pattern LINE =
      Pattern.compile(NAME + "(" + BARE + "|" + QUOTED + ")(?:\\s+#.*)?");

  private SecretsFile() {}

  /** The assignments without {@code export} and comments, which systemd would misread. */
  static String forSystemd(TextLines lines) throws IOException {
    StringBuilder text = new StringBuilder();
    for (var next = lines.nextNonBlank(); next.isPresent(); next = lines.nextNonBlank()) {
      String line = next.get().strip();
      Matcher parts = LINE.matcher(line);
      if (parts.matches()) {
        text.append(parts.group(1)).append('=').append(parts.group(2)).append('\n');
      } else if (!line.startsWith("#")) {
        throw new TextException(lines.line(), adviceFor(line));
      }
    }
    return text.toString();
  }

  private static String adviceFor(String line) {
    if (!line.matches(NAME + ".*")) {
      return "write NAME=VALUE, as in AWS_REGION=eu-west-1";
    }
    return line.matches(".*[$`].*")
        ? "variables and commands are not expanded; write the value itself, in single quotes"
        : "write one NAME=VALUE on a line, and put a value with spaces or signs in single quotes";
  }
}
