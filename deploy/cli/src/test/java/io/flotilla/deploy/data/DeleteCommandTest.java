package io.flotilla.deploy.data;

import static org.assertj.core.api.Assertions.assertThat;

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
              List.of("delete", "b", "--prefix", "a/"),
              List.of("delete", "--all", "--prefix", "a/"),
              List.of("delete", "--prefix", "a/", "--if-version", "1"))) {
        assertThat(node.run(words.toArray(String[]::new)).exit()).as("%s", words).isEqualTo(2);
      }

      assertThat(node.run("delete", "--prefix", "a/").succeeded().out()).isEqualTo("2\n");
      assertThat(node.run("delete", "--prefix", "a/").succeeded().out()).isEqualTo("0\n");
      assertThat(node.run("delete", "--from", "b", "--to", "c").succeeded().out()).isEqualTo("1\n");
      assertThat(node.run("delete", "--all").succeeded().out()).isEqualTo("2\n");
    }
  }
}
