package io.flotilla.deploy.config;

import com.google.common.base.CharMatcher;
import com.google.common.collect.Iterables;
import com.google.common.io.CharStreams;
import com.google.errorprone.annotations.FormatMethod;
import io.flotilla.base.text.TextException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.CollectionStartEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.reader.ReaderException;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Parses a file into one YAML tree, with aliases resolved, and explains syntax errors. */
public final class YamlDocument {
  private static final int BYTES_MAX = 1 << 20;

  /** Word processors and web pages put these around a value, and YAML keeps them in it. */
  private static final Pattern PASTED =
      Pattern.compile("^[\u2018-\u201e\u00a0\u200b]|[\u00a0\u200b]$");

  private static final String QUOTE = "if it is text, put the whole value in single quotes";

  /** The parser's words for a value that begins with one of YAML's own characters. */
  private static final Pattern NEEDS_QUOTES =
      Pattern.compile(
          "alias|anchor|tag|escape|block scalar|flow|(entries|keys) are not allowed|'[@`%]");

  private final String whole;

  private Optional<TextException> firstTag = Optional.empty();

  public YamlDocument(InputStream in) throws IOException {
    byte[] bytes = in.readNBytes(BYTES_MAX + 1);
    if (bytes.length > BYTES_MAX) {
      throw new TextException(1, "the file is larger than 1 MiB");
    }
    try {
      // YAML allows tabs on a blank line and at a line's end, but the parser refuses some.
      whole =
          CharStreams.toString(new UnicodeReader(new ByteArrayInputStream(bytes)))
              .lines()
              .map(CharMatcher.anyOf(" \t")::trimTrailingFrom)
              .collect(Collectors.joining("\n"));
    } catch (CharacterCodingException malformed) {
      throw new TextException(1, "the file is not UTF-8: save it as UTF-8 text");
    }
  }

  /** The root of the only document that has content. An empty file lacks what is {@code needed}. */
  public Node root(String needed) throws TextException {
    List<Node> documents = documents();
    if (documents.isEmpty()) {
      throw new TextException(1, "the file is empty; " + needed);
    }
    if (documents.size() > 1) {
      throw new TextException(lineOf(documents.get(1)), "a second document");
    }
    return documents.get(0);
  }

  /**
   * Refuses every tag, for a file whose values may begin with {@code !}. The tree does not show a
   * bare {@code !}, which YAML drops. Call it after {@link #root}.
   */
  public void refuseTags() throws TextException {
    if (firstTag.isPresent()) {
      throw firstTag.get();
    }
  }

  /** A value as it was typed, with its quotes or brackets. */
  public String source(Node value) {
    return whole.substring(offsetOf(value.getStartMark()), offsetOf(value.getEndMark()));
  }

  /** What follows a value on its last line. */
  public String restOfLine(Node value) {
    int from = offsetOf(value.getEndMark());
    int end = whole.indexOf('\n', from);
    return whole.substring(from, end < 0 ? whole.length() : end);
  }

  /** An error at {@code node}. */
  @FormatMethod
  public TextException wrong(Node node, String format, Object... arguments) {
    return new TextException(lineOf(node), String.format(Locale.ROOT, format, arguments));
  }

  /** The value of {@code key} as it was written, whatever type YAML would give it. */
  public String text(String key, ScalarNode value) throws TextException {
    if (!value.getTag().startsWith(Tag.PREFIX) || value.getTag().equals(Tag.BINARY)) {
      throw wrong(value, "'%s': the tag %s is not supported", key, value.getTag());
    }
    if (value.isPlain() && PASTED.matcher(value.getValue()).find()) {
      throw wrong(value, "'%s' has curly quotes or an invisible space around it", key);
    }
    return value.getValue();
  }

  /** Whether a key has no value. */
  public static boolean isNull(Node value) {
    return value.getTag().equals(Tag.NULL);
  }

  /** What a message calls a value that has the wrong form. */
  public static String form(Node value) {
    if (value instanceof ScalarNode scalar) {
      return isNull(value) ? "nothing" : "'" + scalar.getValue() + "'";
    }
    return value instanceof SequenceNode ? "a list" : "a section";
  }

  public static int lineOf(Node node) {
    return node.getStartMark().getLine() + 1;
  }

  private List<Node> documents() throws TextException {
    LoaderOptions options = new LoaderOptions();
    options.setMergeOnCompose(true);
    List<Node> documents = new ArrayList<>();
    try {
      YamlSize.check(
          Iterables.transform(new Yaml(options).parse(new StringReader(whole)), this::noted));
      new Yaml(options).composeAll(new StringReader(whole)).forEach(documents::add);
    } catch (MarkedYAMLException malformed) {
      throw new TextException(
          malformed.getProblemMark().getLine() + 1L,
          "not YAML: " + problem(malformed) + advice(malformed));
    } catch (ReaderException control) {
      String before = whole.substring(0, whole.indexOf(control.getCodePoint()));
      throw new TextException(
          CharMatcher.is('\n').countIn(before) + 1L,
          String.format(Locale.ROOT, "found the control character U+%04X", control.getCodePoint()));
    } catch (YAMLException beyondLimits) {
      throw new TextException(1, "not YAML: " + beyondLimits.getMessage());
    }
    documents.removeIf(each -> each.getTag().equals(Tag.NULL));
    return documents;
  }

  private int offsetOf(Mark mark) {
    return whole.offsetByCodePoints(0, mark.getIndex());
  }

  private Event noted(Event event) {
    boolean isTagged =
        (event instanceof ScalarEvent scalar && scalar.getTag() != null)
            || (event instanceof CollectionStartEvent start && start.getTag() != null);
    if (isTagged && firstTag.isEmpty()) {
      firstTag =
          Optional.of(
              new TextException(
                  event.getStartMark().getLine() + 1L,
                  "YAML takes a leading ! for a tag, and drops it; " + QUOTE));
    }
    return event;
  }

  private static String problem(MarkedYAMLException malformed) {
    String problem = malformed.getProblem();
    if (problem.contains("(TAB)")) {
      return "found a tab; use spaces";
    }
    if (problem.startsWith("mapping values") || problem.startsWith("expected <block end>")) {
      return "wrong indentation, a key without ': ' here or just above, or a value that needs quotes"
          + " around all of it";
    }
    if (malformed.getContext() == null || malformed.getContextMark() == null) {
      return problem;
    }
    int start = malformed.getContextMark().getLine() + 1;
    return problem + " " + malformed.getContext() + " that begins on line " + start;
  }

  private static String advice(MarkedYAMLException malformed) {
    return NEEDS_QUOTES.matcher(malformed.getContext() + " " + malformed.getProblem()).find()
        ? "; " + QUOTE
        : "";
  }
}
