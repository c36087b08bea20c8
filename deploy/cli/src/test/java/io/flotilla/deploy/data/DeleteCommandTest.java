package io.flotilla.deploy.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class DeleteCommandTest {
  @Test
  void aRangeNeedsOneClearSelectionAndPrintsItsCount(@TempDir Path temp) throws IOException {
    try (SingleNode node = new SingleNode(temp.resolve("node"))) {
      node.run("put-many", "a/1", "", "a/2", "", "b", "", "c", "", "d", "").succeeded();

      for (List<String> words :
          List.of(
              List.of("delete"),
              List.of("delete", "--prefix", ""),
              List.of("delete", "--from", "a", "--to", ""),
              List.of("delete", "--from", "z", "--to", "a"),
              List.of("delete", "--from", "z", "--to", "a", "--dry-run"),
              List.of("delete", "--prefix", "a/", "--to", "z"),
              List.of("delete", "b", "--prefix", "a/"),
              List.of("delete", "--all", "--prefix", "a/"),
              List.of("delete", "--prefix", "a/", "--if-version", "1"))) {
        assertThat(node.run(words.toArray(String[]::new)).exit()).as("%s", words).isEqualTo(2);
      }

      node.run("delete", "--prefix", "a/", "--from", "2").refused("--from is outside", "'a/2'");
      for (String read : List.of("count", "scan")) {
        node.run(read, "--prefix", "a/", "--from", "2").refused("--from is outside", "'a/2'");
        node.run(read, "--prefix", "a/", "--to", "2").refused("--to is outside", "'a/2'");
      }
      var beyond = node.run("count", "--prefix", "a/", "--to", "z").succeeded();
      assertThat(beyond.out()).isEqualTo("2\n");
      assertThat(beyond.err()).contains("warning: --to is outside");
      assertPatternsGetAHint(node);
      assertDryRunsRemoveNothing(node);
      assertThat(node.run("delete", "--prefix", "a/").succeeded().out()).isEqualTo("2\n");
      assertThat(node.run("delete", "--prefix", "a/").succeeded().out()).isEqualTo("0\n");
      assertThat(node.run("delete", "--from", "b", "--to", "c").succeeded().out()).isEqualTo("1\n");
      assertThat(node.run("delete", "--all").succeeded().out()).isEqualTo("2\n");
    }
  }

  private static void assertPatternsGetAHint(SingleNode node) {
    for (String command : List.of("delete", "count", "scan", "export")) {
      assertThat(node.run(command, "--prefix", "a/*").succeeded().err()).contains("not a wildcard");
    }
    for (String command : List.of("delete", "delete-many")) {
      assertThat(node.run(command, "a/*").err()).contains("not a wildcard");
    }
    node.run("put", "a/*", "").succeeded();
    assertThat(node.run("delete", "--prefix", "a/*")).isEqualTo(new CommandResult(0, "1\n", ""));
  }

  private static void assertDryRunsRemoveNothing(SingleNode node) {
    assertThat(node.run("delete", "--all", "--dry-run"))
        .isEqualTo(
            new CommandResult(
                0, "5\n", "would remove 5 keys: 'a/1' to 'd'; nothing was changed\n"));
    assertThat(node.run("delete", "--prefix=a/", "--from=a/2", "--dry-run").out()).isEqualTo("1\n");
    assertThat(node.run("delete", "--prefix=x", "--dry-run").succeeded().out()).isEqualTo("0\n");
    node.run("delete", "b", "--dry-run").succeeded();
    assertThat(node.run("delete", "b", "--if-version=99", "--dry-run").exit()).isOne();
    assertThat(node.run("delete", "x", "--dry-run").exit()).isOne();
    assertThat(node.run("count").out()).isEqualTo("5\n");
  }
}
