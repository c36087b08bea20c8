package io.flotilla.deploy.plan;

import io.flotilla.base.text.Printable;
import io.flotilla.base.text.TextException;
import io.flotilla.deploy.config.YamlDocument;
import io.flotilla.deploy.config.YamlSection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.DumperOptions.ScalarStyle;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Reads the shell commands of a plan.
 *
 * <p>YAML and the shell give the same characters different meanings, and YAML reads first. It takes
 * {@code [ -f ready ]} for a list, ends a command at a comma or a {@code #}, and joins two lines
 * into one. What is left often still runs and exits with 0, so a check passes that was never made.
 * This class therefore looks at the text as it was typed. It refuses a command that YAML has
 * clearly changed, and warns where the author may have meant either.
 */
record CommandReader(String file, YamlDocument document, Consumer<String> warnings) {
  private static final String QUOTE = "put the whole command in single quotes";
  private static final String LINES =
      "write several commands as a list, or keep the lines with '|' after the colon";

  /** A command that begins with the plain path of its program. */
  private static final Pattern PROGRAM = Pattern.compile("\\.{0,2}/[\\w./-]+(?=\\s|$)");

  /** The shell's {@code [ ... ]} with an operator or a lone variable in it. */
  private static final Pattern TEST =
      Pattern.compile(
          "\\[\\s+(-\\w\\s.*|\"?\\$(\\w+|\\(.*\\))\"?"
              + "|(\\$\\(.*\\)|\\S+)\\s+(==?|!=|-(eq|ne|lt|le|gt|ge|nt|ot|ef))\\s.*)\\s+]");

  private static final Pattern ENDS_OPEN = Pattern.compile("(\\\\|\\||&&)$");
  private static final Pattern ENDS_COMMAND = Pattern.compile("([;&|({]|\\b(do|then|else))$");
  private static final Pattern CONTINUES = Pattern.compile("-\\S|[|&<>;)}]|2>");
  private static final Pattern TEE =
      Pattern.compile("(?m)^(?!\\s*(echo|printf)\\b).*[^|]\\|\\s*tee\\s");
  private static final Pattern STOPS_AT_FAILURE =
      Pattern.compile("(?m)(^|[;&])\\s*set\\s+([^;#\\n]*\\s)?(-[a-zA-Z]*e|errexit)");

  /** The commands of a {@code run} step. */
  List<String> list(YamlSection step, String key) throws TextException {
    Node value = step.need(key);
    List<Node> entries = step.list(key);
    if (entries.isEmpty()) {
      throw step.wrong(key, "needs at least one command");
    }
    boolean isList = value instanceof SequenceNode;
    if (isList && entries.size() == 1 && TEST.matcher(document.source(value)).matches()) {
      throw step.wrong(key, "is a list in YAML, not the shell's [ ... ]; " + QUOTE);
    }
    List<String> commands = new ArrayList<>();
    for (Node entry : entries) {
      String command = one(key, entry);
      if (isList && command.matches("(?s)-.*|[0-9]+")) {
        throw wrong(
            key, entry, "lists whole commands, and '" + command + "' is an argument; " + QUOTE);
      }
      commands.add(command);
    }
    return List.copyOf(commands);
  }

  String one(String key, Node value) throws TextException {
    if (!(value instanceof ScalarNode text)
        || YamlDocument.isNull(text)
        || text.getValue().isBlank()) {
      throw wrong(
          key, value, "must be a shell command, not " + YamlDocument.form(value) + "; " + QUOTE);
    }
    String command = document.text(key, text).strip();
    if (text.getAnchor() != null && !text.getAnchor().matches("\\w[\\w-]*")) {
      throw wrong(key, text, "begins with &, which YAML drops as an anchor; " + QUOTE);
    }
    if (command.contains("\b") || command.contains("\0")) {
      throw wrong(key, text, "has \\b or \\0 in double quotes, which YAML replaces; " + QUOTE);
    }
    if (text.isPlain()) {
      requireUncut(key, text, command);
    }
    if (text.getScalarStyle() != ScalarStyle.LITERAL) {
      requireOneCommand(key, text, command);
    }
    warnOfIgnoredFailure(text, command);
    Matcher program = PROGRAM.matcher(command);
    if (program.lookingAt() && !Files.isExecutable(Path.of(program.group()))) {
      throw wrong(
          key,
          text,
          "names "
              + program.group()
              + ", which is no executable file; paths start at the working directory");
    }
    return command;
  }

  /** Outside its own quotes, the shell takes a {@code #} for a comment too. */
  private void requireUncut(String key, ScalarNode text, String command) throws TextException {
    String rest = document.restOfLine(text);
    if (rest.matches("\\s+#.*") && isOpen(command)) {
      throw wrong(key, text, "ends at ' #', where a YAML comment begins; " + QUOTE);
    }
    if (rest.startsWith(",")
        && (isOpen(command) || (rest.matches(",[^\\s\\]}:][^:]*") && command.contains(" ")))) {
      throw wrong(key, text, "ends at the comma after '" + command + "'; " + QUOTE);
    }
    if (rest.matches(" #\\w\\S*")) {
      warn(text, "'" + rest.strip() + "' is a comment, and no part of the command");
    }
  }

  /** Looks at each line break that YAML has replaced with a space. */
  private void requireOneCommand(String key, ScalarNode text, String command) throws TextException {
    List<String> lines =
        document
            .source(text)
            .lines()
            .skip(text.getScalarStyle() == ScalarStyle.FOLDED ? 1 : 0)
            .map(String::strip)
            .toList();
    boolean isDoubtful = false;
    for (int i = 1, from = 0; i < lines.size(); i++) {
      String line = lines.get(i - 1);
      String next = lines.get(i);
      String last = line.substring(line.lastIndexOf(' ') + 1);
      int at = command.indexOf(last + " " + firstWord(next), from);
      if (line.isEmpty() || next.isEmpty() || at < 0) {
        continue;
      }
      from = at + last.length();
      String before = command.substring(0, from);
      boolean isWrapped =
          isOpen(before)
              || ENDS_COMMAND.matcher(line).find()
              || CONTINUES.matcher(next).lookingAt();
      if (line.endsWith("\\")
          || line.startsWith("#")
          || (!isWrapped && isNewCommand(before, next))) {
        throw wrong(key, text, "has lines that YAML joins into one command; " + LINES);
      }
      isDoubtful |= !isWrapped;
    }
    if (isDoubtful) {
      warn(text, "YAML joins these lines into one command; " + LINES);
    }
  }

  private static boolean isNewCommand(String before, String next) {
    return next.startsWith("- ")
        || before.startsWith("set -")
        || firstWord(before).equals(firstWord(next))
        || (before.matches("\\./\\S+\\.sh") && next.matches("\\./\\S+\\.sh"));
  }

  private void warnOfIgnoredFailure(Node text, String script) {
    List<String> ends =
        script
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !line.startsWith("#"))
            .filter(line -> !ENDS_OPEN.matcher(line).find())
            .toList();
    if (TEE.matcher(script).find() && !script.contains("pipefail")) {
      warn(
          text, "the exit code of a pipeline is that of 'tee'; commands.log has the output anyway");
    }
    if (ends.size() < 2) {
      return;
    }
    if (!STOPS_AT_FAILURE.matcher(script).find()) {
      warn(
          text,
          "only the last line of this script decides whether it fails; begin it with 'set -e',"
              + " or give 'run' a list of commands");
    } else if (ends.subList(0, ends.size() - 1).stream()
        .anyMatch(line -> line.startsWith("! ") && !line.contains("||") && !line.contains("&&"))) {
      warn(text, "'set -e' ignores a line that begins with '!'; end that line with '|| exit 1'");
    }
  }

  /** Whether the shell would be inside quotes or parentheses at the end of this text. */
  private static boolean isOpen(String text) {
    ArrayDeque<Character> closers = new ArrayDeque<>();
    for (int i = 0; i < text.length(); i++) {
      char each = text.charAt(i);
      char closer = closers.isEmpty() ? '\0' : closers.element();
      if (closer == '\'' && each != closer) {
        continue;
      }
      if (each == closer) {
        closers.pop();
      } else if (each == '\\') {
        i++;
      } else if (each == '(' && (closer != '"' || text.charAt(i - 1) == '$')) {
        closers.push(')');
      } else if (each == '`' || (closer != '"' && (each == '"' || each == '\''))) {
        closers.push(each);
      }
    }
    return !closers.isEmpty();
  }

  private static String firstWord(String line) {
    return line.split("\\s", 2)[0];
  }

  private TextException wrong(String key, Node value, String rule) {
    return document.wrong(value, "'%s' %s", key, rule);
  }

  private void warn(Node value, String warning) {
    warnings.accept(file + ":" + YamlDocument.lineOf(value) + ": " + Printable.of(warning));
  }
}
