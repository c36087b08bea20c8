package io.flotilla.deploy.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class WatchCommandTest {
  @TempDir static Path temp;
  private static SingleNode node;

  @BeforeAll
  static void start() throws IOException {
    node = new SingleNode(temp.resolve("node"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Test
  void aWatchContinuesAScanAndEachLineResumesIt() throws IOException {
    Path file = temp.resolve("token");
    node.run("put", "k", "scanned").succeeded();
    node.run("scan", "--watch-token", file.toString()).succeeded();
    node.run(new byte[] {-1}, "put", "k", "-").succeeded();
    node.run("delete", "k").succeeded();

    String out =
        node.run("watch", "--prefix=", "--from", Files.readString(file), "--limit=2")
            .succeeded()
            .out();
    assertThat(out.replaceAll("w1[\\w-]+", "T"))
        .isEqualTo(
            """
            {"key":"k","value_b64":"/w==","version":2,"token":"T"}
            {"key":"k","deleted":true,"version":3,"token":"T"}
            """);
    String token = out.substring(out.indexOf("w1"), out.indexOf("\"}"));
    assertThat(node.run("watch", "--prefix=k", "--from", token, "--limit=1").out())
        .contains("deleted");
    assertThat(node.run("watch", "k", "--from-version=2", "--limit=1").out()).contains("deleted");
  }

  @Test
  void aQuietWatchPrintsTokensThatResumeIt(@TempDir Path own) throws IOException {
    try (SingleNode quiet = new SingleNode(own.resolve("node"))) {
      String token = own.resolve("token").toString();
      List<String> lines = List.of();
      // The expiry ends the watch. A slow machine needs a longer silence before it.
      for (int ttl = 250; lines.size() < 3 && ttl < 60_000; ttl *= 2) {
        quiet.run("scan", "--watch-token", token).succeeded();
        quiet.run("put", "brief", "v", "--ttl", ttl + "ms").succeeded();
        String from = Files.readString(Path.of(token));
        lines =
            quiet
                .run("watch", "brief", "--from", from, "--progress=20ms", "--limit=2")
                .succeeded()
                .out()
                .lines()
                .dropWhile(line -> !line.contains("brief"))
                .toList();
      }

      assertThat(lines.get(1)).matches("\\{\"token\":\"w1[\\w-]+\"}");
      String last = lines.get(lines.size() - 2).split("\"")[3];
      assertThat(quiet.run("watch", "brief", "--from", last, "--limit=1").out())
          .contains("expired");
    }
  }

  @Test
  void aRestoredClusterRefusesTokensFromBeforeTheRestore() throws IOException {
    Path oldToken = temp.resolve("old-token");
    Path newToken = temp.resolve("new-token");
    String backup = temp.resolve("backup").toString();
    try (SingleNode old = new SingleNode(temp.resolve("old"))) {
      old.run("put", "k", "saved").succeeded();
      old.run("scan", "--watch-token", oldToken.toString()).succeeded();
      old.run("ctl", "backup", backup).succeeded();
    }

    try (SingleNode restored = new SingleNode(temp.resolve("restored"))) {
      restored.run("scan", "--watch-token", newToken.toString()).succeeded();
      restored.run("ctl", "restore", backup).succeeded();
      restored.run("put", "k", "later").succeeded();

      CommandResult foreign =
          restored.run("watch", "--prefix=", "--from", Files.readString(oldToken), "--limit=1");
      assertThat(foreign.exit()).as(foreign.err()).isOne();
      assertThat(foreign.err()).contains("too old", "another cluster");
      // The versions have jumped, so the watch must report a gap and not skip the records.
      CommandResult own =
          restored.run("watch", "--prefix=", "--from", Files.readString(newToken), "--limit=1");
      assertThat(own.exit()).as(own.err()).isOne();
      assertThat(own.err()).contains("too old");
    }
  }

  @Test
  void badInputGetsOneLine() {
    node.run("watch").refused("KEY or --prefix");
    node.run("watch", "k", "--prefix=k").refused("KEY or --prefix");
    node.run("watch", "").refused("a key has 1 to");
    node.run("watch", "k", "--from-version=999").refused("in the future");
    node.run("watch", "k", "--from-version=-1").refused("a version is 0 to");
    node.run("watch", "--prefix=k", "--from-version=1").refused("from a token");
    node.run("watch", "--prefix=k", "--from=7").refused("not a watch token");
    node.run("watch", "k", "--limit=0").refused("at least 1");
    node.run("scan", "--watch-token", temp.resolve("no/file").toString()).refused("no/file");
  }
}
