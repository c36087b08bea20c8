package io.flotilla.deploy.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
