package io.flotilla.deploy.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandTree;
import io.flotilla.deploy.command.Destination;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.SingleNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class FeedCommandTest {
  private static final String ON_DISK =
      "feed:\n  history-size: 16MiB\nlimits:\n  checkpoint-log: 1B\n";

  @TempDir Path temp;

  @Test
  void aFeedResumesFromItsFileAfterARestart() throws IOException {
    String position = "--position-file=" + temp.resolve("position");
    try (SingleNode node = new SingleNode(temp.resolve("node"), false, ON_DISK)) {
      node.run("put", "k", "before").succeeded();
      assertThat(node.run("feed", position, "--cuts=1").succeeded().err()).isEmpty();
      node.run(new byte[] {-1}, "put", "k", "-", "--ttl=1h").succeeded();
      node.run("delete", "k").succeeded();
    }
    // A start without the setting must leave the history alone.
    new SingleNode(temp.resolve("node")).close();
    try (SingleNode node = new SingleNode(temp.resolve("node"), false, ON_DISK)) {
      assertThat(node.run("feed", position, "--cuts=1").succeeded().out().lines())
          .satisfiesExactly(
              put ->
                  assertThat(put)
                      .startsWith(
                          "{\"key\":\"k\",\"value_b64\":\"/w==\",\"version\":2,\"expires_at_ms\":"),
              delete ->
                  assertThat(delete).isEqualTo("{\"key\":\"k\",\"deleted\":true,\"version\":3}"),
              cut -> assertThat(cut).matches("\\{\"cut\":\"w1[\\w-]+\",\"time\":\".+Z\"}"));
      assertThat(node.run("feed", position, "--cuts=2", "--interval=1ms").out().lines())
          .hasSize(2)
          .allMatch(line -> line.startsWith("{\"cut\""));
    }
    new SingleNode(temp.resolve("node"), false, "feed: {history-size: 0B}\n").close();
    assertThat(temp.resolve("node/node1/changes")).isEmptyDirectory();
  }

  @Test
  void aPositionFileIsRefusedForAPipe() throws IOException {
    Path position = temp.resolve("position");
    ByteArrayOutputStream said = new ByteArrayOutputStream();
    PrintStream both = new PrintStream(said, true, StandardCharsets.UTF_8);
    try (SingleNode node = new SingleNode(temp.resolve("node"))) {
      Map<String, String> env = Map.of("FLOTILLA_ENDPOINTS", node.endpoint());
      Shell piped =
          new Shell(InputStream.nullInputStream(), both, both, env, false, Destination.PIPE);

      assertThat(new CommandTree(piped).run("feed", "--cuts=1", "--position-file=" + position))
          .isEqualTo(2);

      assertThat(said.toString(StandardCharsets.UTF_8)).contains("pipe", "--from");
      assertThat(position).doesNotExist();
      assertThat(new CommandTree(piped).run("feed", "--cuts=1")).isZero();
    }
  }

  @Test
  void aFeedWithoutHistoryWarnsAndBadInputIsRefused() throws IOException {
    Path damaged = Files.writeString(temp.resolve("damaged"), "w1cut short");
    try (SingleNode node = new SingleNode(temp.resolve("node"))) {
      assertThat(node.run("feed", "--cuts=1").err()).containsOnlyOnce("feed.history-size");
      node.run("feed", "--cuts=0").refused("at least 1");
      node.run("feed", "--interval=25h").refused("1 ms to 24 h");
      node.run("feed", "--from=7").refused("not a watch token");
      node.run("feed", "--position-file=" + damaged).refused("is not a feed position file");
      node.run("feed", "--position-file=" + temp).refused("not a regular file");
      node.run("feed", "--position-file=" + temp.resolve("no/file"))
          .refused("directory is missing");
    }
  }
}
