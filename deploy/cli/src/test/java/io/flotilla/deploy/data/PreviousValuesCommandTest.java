package io.flotilla.deploy.data;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code --previous} on a real node. */
@Tag("process")
final class PreviousValuesCommandTest {
  private static final String SETTINGS =
      "feed: {history-size: 64MiB, previous-values: ['{a}/', b/]}\nlimits: {checkpoint-log: 1B}\n";

  @TempDir Path temp;

  @Test
  void eachLineHasAValueOrNullOrSaysThatNoneWasKept() throws IOException {
    String position = "--position-file=" + temp.resolve("position");
    try (SingleNode node = new SingleNode(temp.resolve("node"), false, SETTINGS)) {
      node.run("feed", position, "--cuts=1").succeeded();
      node.run(new byte[] {-1}, "put", "b/k", "-").succeeded();
      node.run("put", "b/k", "text").succeeded();
      node.run("delete", "b/k").succeeded();
      node.run("watch", "--prefix=b", "--previous").refused("feed.previous-values");
      node.run("feed", "--previous").refused("feed.previous-values");
    }
    try (SingleNode node = new SingleNode(temp.resolve("node"), false, SETTINGS)) {
      List<String> lines =
          List.of(
              "{\"key\":\"b/k\",\"value_b64\":\"/w==\",\"previous\":null,\"version\":1}",
              "{\"key\":\"b/k\",\"value\":\"text\",\"previous\":{\"value_b64\":\"/w==\"},\"version\":2}",
              "{\"key\":\"b/k\",\"deleted\":true,\"previous\":\"text\",\"version\":3}");
      assertThat(
              node.run("feed", position, "--prefix=b/", "--previous", "--cuts=1")
                  .succeeded()
                  .out()
                  .lines())
          .containsSequence(lines);
      assertThat(node.run("watch", "b/k", "--from-version=2", "--limit=1").succeeded().out())
          .doesNotContain("previous");
    }
  }

  /** Together, the values would not fit into one message. */
  @Test
  void aRangeDeleteKeepsFourOfTheLargestValues() throws IOException {
    Path token = temp.resolve("token");
    try (SingleNode node = new SingleNode(temp.resolve("node"), false, SETTINGS)) {
      for (int i = 0; i < 6; i++) {
        node.run("x".repeat(1 << 20).getBytes(UTF_8), "put", "{a}/" + i, "-").succeeded();
      }
      node.run("scan", "--prefix={a}/", "--keys-only", "--watch-token=" + token).succeeded();
      node.run("delete", "--prefix={a}/").succeeded();
      assertFourAreKept(node, token);
    }
    try (SingleNode node = new SingleNode(temp.resolve("node"), false, SETTINGS)) {
      assertFourAreKept(node, token);
    }
  }

  private static void assertFourAreKept(SingleNode node, Path token) throws IOException {
    String from = "--from=" + Files.readString(token).strip();
    assertThat(
            node.run("watch", "--prefix={a}/", from, "--previous", "--limit=6")
                .succeeded()
                .out()
                .lines()
                .map(line -> line.replaceAll(".*\"previous\":(.*),\"version.*", "$1"))
                .map(previous -> previous.length() == (1 << 20) + 2 ? "whole" : previous))
        .containsExactly(
            "whole", "whole", "whole", "whole", "{\"kept\":false}", "{\"kept\":false}");
  }

  @Test
  void aPreviousValueNeedsTheRightToReadItsKey() throws IOException {
    try (SingleNode node = new SingleNode(temp, true, SETTINGS)) {
      Map<String, String> admin =
          login(
              node, Map.of("FLOTILLA_CERT", cert("admin.crt"), "FLOTILLA_KEY", cert("admin.key")));
      CommandResult.run(
              admin,
              "sesame-sesame".getBytes(UTF_8),
              "ctl",
              "user",
              "add",
              "app",
              "--new-password-file=-")
          .succeeded();
      CommandResult.run(admin, new byte[0], "ctl", "user", "grant", "app", "read", "b/own/")
          .succeeded();
      for (String key : List.of("b/own/k", "b/other")) {
        CommandResult.run(admin, new byte[0], "put", key, "secret").succeeded();
        CommandResult.run(admin, new byte[0], "delete", key).succeeded();
      }
      Map<String, String> app =
          login(node, Map.of("FLOTILLA_USER", "app", "FLOTILLA_PASSWORD", "sesame-sesame"));

      assertThat(
              CommandResult.run(
                      app,
                      new byte[0],
                      "watch",
                      "b/own/k",
                      "--from-version=0",
                      "--limit=2",
                      "--previous")
                  .succeeded()
                  .out())
          .contains("\"previous\":\"secret\"");
      CommandResult.run(app, new byte[0], "watch", "b/other", "--from-version=0", "--previous")
          .refused("role read");
      CommandResult.run(app, new byte[0], "feed", "--prefix=b/", "--previous").refused("role");
    }
  }

  private Map<String, String> login(SingleNode node, Map<String, String> who) {
    Map<String, String> env = new TreeMap<>(who);
    env.put("FLOTILLA_ENDPOINTS", node.endpoint());
    env.put("FLOTILLA_CA", cert("ca.crt"));
    return env;
  }

  private String cert(String name) {
    return temp.resolve("certs").resolve(name).toString();
  }
}
