package io.flotilla.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares full protocol traces with golden files, so a protocol change shows as a text diff. A
 * file has paragraphs of commands, each followed by a line of dashes and the expected trace. {@code
 * -Dflotilla.traces.rewrite=true} updates the files.
 */
final class TraceTest {
  private static final Path TRACES = Path.of("src/test/resources/traces");
  private static final String DASHES = "----";

  static Stream<String> traces() throws IOException {
    try (Stream<Path> files = Files.list(TRACES)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList().stream();
    }
  }

  @ParameterizedTest
  @MethodSource("traces")
  void traceMatchesTheGoldenFile(String name) throws IOException {
    Path file = TRACES.resolve(name);
    String before = Files.readString(file);
    String after = replayed(before);
    if (Boolean.getBoolean("flotilla.traces.rewrite")) {
      Files.writeString(file, after);
    } else {
      assertThat(after).isEqualTo(before);
    }
  }

  private static String replayed(String text) {
    TraceScript script = new TraceScript();
    StringBuilder out = new StringBuilder();
    for (String paragraph : text.strip().split("\n\n+")) {
      List<String> commands = new ArrayList<>();
      for (String line : paragraph.split("\n")) {
        if (line.equals(DASHES)) {
          break;
        }
        out.append(line).append('\n');
        if (!line.startsWith("#")) {
          commands.add(line);
        }
      }
      if (!commands.isEmpty()) {
        out.append(DASHES).append('\n');
        script.play(commands).forEach(line -> out.append(line).append('\n'));
      }
      out.append('\n');
    }
    return out.toString().stripTrailing() + "\n";
  }
}
