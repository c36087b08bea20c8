import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A statement marked {@code // SAFETY rule: why}, and the ways to break it.
 *
 * @param module directory, from the root of the checkout
 * @param file from the module's sources
 * @param line of the comment, from 0
 */
record Mark(String rule, String module, Path file, int line) {
  static final String SOURCES = "src/main/java";
  static final List<String> MODULES =
      List.of(
          "common/base",
          "raft",
          "shardkv/store",
          "shardkv",
          "shardkv/lua",
          "shardkv/redis",
          "shardctrler",
          "common/client",
          "shardkv/copies");

  private static final Pattern COMMENT = Pattern.compile("\\s*// SAFETY ([a-z0-9-]+): .*");
  private static final Pattern CONDITION =
      Pattern.compile(
          "(?s).*?\\bif \\((?<if>.*)\\) \\{|\\s*(return|boolean \\w+ =)\\s(?<value>.*);");

  /** The module of a source file, whose path starts at the root of the checkout. */
  static String moduleOf(String file) {
    return file.substring(0, file.indexOf("/" + SOURCES));
  }

  /** Every mark of a checkout, in the order of its files. */
  static List<Mark> all(Path root) throws IOException {
    List<Mark> marks = new ArrayList<>();
    for (String module : MODULES) {
      Path sources = root.resolve(module).resolve(SOURCES);
      List<Path> files;
      try (Stream<Path> found = Files.walk(sources)) {
        files = found.filter(file -> file.toString().endsWith(".java")).sorted().toList();
      }
      for (Path file : files) {
        List<String> lines = Files.readAllLines(file);
        for (int line = 0; line < lines.size(); line++) {
          Matcher mark = COMMENT.matcher(lines.get(line));
          if (mark.matches()) {
            marks.add(new Mark(mark.group(1), module, sources.relativize(file), line));
          }
        }
      }
    }
    return marks;
  }

  /** The mutated sources of the file, by kind of mutation. Not all of them compile. */
  Map<String, String> mutants(List<String> lines) {
    int from = line + 1;
    while (lines.get(from).strip().startsWith("//")) {
      from++;
    }
    int to = from;
    while (!lines.get(to).endsWith(";") && !lines.get(to).endsWith("{")) {
      to++;
    }
    String statement = String.join("\n", lines.subList(from, to + 1));
    String before = String.join("\n", lines.subList(0, from)) + "\n";
    String after = "\n" + String.join("\n", lines.subList(to + 1, lines.size())) + "\n";
    Map<String, String> mutants = broken(statement, leaves(lines, to + 1));
    mutants.replaceAll((way, mutant) -> before + mutant + after);
    return mutants;
  }

  /**
   * @param isGuard whether {@code statement} is a condition whose block exits early
   */
  private static Map<String, String> broken(String statement, boolean isGuard) {
    Map<String, String> broken = new LinkedHashMap<>();
    if (statement.contains("sendAfterPersist(")) {
      broken.put("at once", statement.replace("sendAfterPersist(", "sendNow("));
      return broken;
    }
    Matcher matcher = CONDITION.matcher(statement);
    if (matcher.matches()) {
      String condition = matcher.start("if") < 0 ? "value" : "if";
      boolean isReason = isGuard && condition.equals("if");
      weaken(statement, matcher.start(condition), matcher.end(condition), isReason, broken);
    }
    if (statement.contains("Math.max(")) {
      broken.put("smaller", statement.replace("Math.max(", "Math.min("));
    } else if (statement.contains("Math.min(")) {
      broken.put("larger", statement.replace("Math.min(", "Math.max("));
    }
    if (statement.endsWith(";")) {
      broken.put("left out", replace(statement, 0, statement.length(), ""));
    }
    return broken;
  }

  /**
   * Removes each operand of a condition in turn. A condition that is not a guard is also replaced
   * by {@code false}.
   */
  private static void weaken(
      String statement, int from, int to, boolean isGuard, Map<String, String> broken) {
    List<int[]> parts = parts(statement, from, to, isGuard ? "||" : "&&");
    for (int[] part : parts) {
      String lost = statement.substring(part[0], part[1]).strip().replaceAll("\\s+", " ");
      String way = parts.size() > 1 ? "without `" + lost + "`" : isGuard ? "never" : "always";
      broken.put(way, replace(statement, part[0], part[1], isGuard ? "false" : "true"));
    }
    if (!isGuard) {
      broken.put("never", replace(statement, from, to, "false"));
    }
  }

  /** Preserves line numbers, because other marks in the file depend on them. */
  private static String replace(String text, int from, int to, String by) {
    String lines = text.substring(from, to).replaceAll("[^\n]", "");
    return text.substring(0, from) + " " + by + lines + " " + text.substring(to);
  }

  /**
   * The ranges of the operands of {@code operator}; a single range if another operator has lower
   * precedence.
   */
  private static List<int[]> parts(String text, int from, int to, String operator) {
    List<int[]> parts = new ArrayList<>();
    int depth = 0;
    int begin = from;
    for (int at = from; at < to; at++) {
      char here = text.charAt(at);
      depth += here == '(' ? 1 : here == ')' ? -1 : 0;
      if (depth == 0 && text.startsWith(operator, at)) {
        parts.add(new int[] {begin, at});
        begin = at + operator.length();
      } else if (depth == 0 && operator.equals("&&") && text.startsWith("||", at)) {
        return List.of(new int[] {from, to});
      }
    }
    parts.add(new int[] {begin, to});
    return parts;
  }

  /**
   * Whether the block that starts at {@code line} exits early, which makes its condition a guard.
   */
  private static boolean leaves(List<String> lines, int line) {
    int indent = indent(lines.get(line));
    String last = "";
    for (int at = line; indent(lines.get(at)) >= indent || lines.get(at).isBlank(); at++) {
      if (indent(lines.get(at)) == indent) {
        last = lines.get(at).strip();
      }
    }
    return last.startsWith("return") || last.startsWith("throw") || last.startsWith("continue");
  }

  private static int indent(String line) {
    return line.length() - line.stripLeading().length();
  }
}
