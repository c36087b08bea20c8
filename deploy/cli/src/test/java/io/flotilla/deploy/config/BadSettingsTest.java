package io.flotilla.deploy.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.view.Table;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values, names and files that would stop or confuse a server are refused by the check. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class BadSettingsTest {
  @TempDir Path temp;

  @ParameterizedTest
  @EnumSource(Keys.class)
  void everyQuantityHasBounds(Keys key) {
    List<Keys.Kind> quantities =
        List.of(Keys.Kind.NUMBER, Keys.Kind.SIZE, Keys.Kind.DURATION, Keys.Kind.RANGE);
    assertThat(Bounds.of(key).isPresent()).isEqualTo(quantities.contains(key.kind()));
  }

  @ParameterizedTest
  @CsvSource({
    "limits.memory=15MiB, at least 16MiB",
    "limits.unapplied=0B, at least 1B",
    "limits.checkpoint-log=0B, at least 1B",
    "limits.checkpoint-log=1000000000GiB, at most 999999999GiB",
    "limits.waiting-reads=0, at least 1",
    "limits.waiting-reads=2147483648, at most 2147483647",
    "limits.disk-reserve=999999999GiB, leaves nothing of a volume",
    "raft.heartbeat=0s, at least 1us",
    "raft.heartbeat=40000d, at most 1h",
    "raft.election=1s-20000d, at most 10000d"
  })
  void valueOutsideItsBoundsIsRefused(String setting, String reason) throws IOException {
    check(smallest(), "--set", setting).refused(setting.split("=", -1)[0], reason);
  }

  @Test
  void referenceShowsTheBounds() {
    assertThat(CommandResult.run("config", "limits.unapplied").succeeded().out())
        .contains("least:    1B", "greatest: 999999999GiB");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raft.heartbeat=10us", "raft.election=1h-2h"})
  void unwiseTimingGetsAWarning(String setting) throws IOException {
    assertThat(check(smallest(), "--set", setting).succeeded().err()).contains("warning: 'raft.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"a\nb", "\u001b[31m", "a\u009bb", "a\u2028b", "a\u202eb"})
  void nameWithAControlCharacterIsRefusedAndNotPrinted(String name) throws IOException {
    for (String key : List.of("cluster", "node.zone")) {
      CommandResult result = check(smallest(), "--set", key + "=" + name);
      result.refused(key, "control character", "<U+");
      assertThat(result.err()).doesNotContain(name);
    }
    Table stored = new Table("zone");
    stored.row(name);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    stored.print(new PrintStream(out, true, StandardCharsets.UTF_8), Table.Format.TABLE);
    assertThat(out.toString(StandardCharsets.UTF_8)).hasLineCount(2).doesNotContain(name);
  }

  @Test
  void zoneMayHaveAnyLettersUpToTheLengthThatTheControllerTakes() throws IOException {
    check(smallest(), "--set", "node.zone=Zürich <1> " + "z".repeat(244)).succeeded();
    check(smallest(), "--set", "node.zone=" + "z".repeat(256)).refused("255");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "node: &a\n  id: 1\n  <<: *a",
        "node: &a {<<: [*a, *a]}",
        "&a {node: {<<: *a}}",
        "node: &a {<<: {<<: *a}}",
        "controllers: &a [*a]"
      })
  void aliasInsideItsOwnValueIsRefused(String text) throws IOException {
    check(text).refused("node.yaml:", "*a is inside the value that it names");
  }

  @Test
  void aliasesThatMultiplyAreRefused() throws IOException {
    List<String> lines = new ArrayList<>(List.of("k0: &a0 {x: 1}"));
    for (int i = 1; i < 24; i++) {
      lines.add("k" + i + ": &a" + i + " {<<: [*a" + (i - 1) + ", *a" + (i - 1) + "]}");
    }
    check(String.join("\n", lines)).refused("more than 100000 values");
  }

  @ParameterizedTest
  @ValueSource(strings = {"[", "{a: ", "- ", "? "})
  void deepNestingIsRefused(String level) throws IOException {
    check(level.repeat(200_000)).refused("nested more than 20 deep");
  }

  @Test
  void hugeKeyIsRefused() throws IOException {
    Path file = Files.writeString(temp.resolve("node.yaml"), "? " + "k".repeat(500_000) + "\n: 1");
    assertThatThrownBy(() -> ConfigReader.read(file, Map.of(), List.of()))
        .hasMessageContaining("unknown key");
  }

  private String smallest() {
    return "node: {id: 1, dir: '" + temp + "'}";
  }

  private CommandResult check(String text, String... options) throws IOException {
    Path file = Files.writeString(temp.resolve("node.yaml"), text);
    List<String> arguments = new ArrayList<>(List.of("config", "check", file.toString()));
    arguments.addAll(List.of(options));
    return CommandResult.run(arguments.toArray(String[]::new));
  }
}
