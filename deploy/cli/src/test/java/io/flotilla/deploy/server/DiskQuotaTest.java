package io.flotilla.deploy.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a real node above its quota. */
@Tag("process")
final class DiskQuotaTest {
  private static final long WAIT_NANOS = 120_000_000_000L;

  @TempDir Path temp;

  @Test
  void everySignalNamesTheDiskAndWritesResumeWithoutARestart() throws Exception {
    try (SingleNode node = new SingleNode(temp, false, "limits:\n  disk: 256MiB\n")) {
      node.run("put", "k", "v").succeeded();
      Path other = temp.resolve("node1/other");
      try (RandomAccessFile file = new RandomAccessFile(other.toFile(), "rw")) {
        file.setLength(150L << 20);
      }
      await(() -> page(node, "/metrics").contains("\nflotilla_disk_above_quota 1"));

      String words = "the disk of node 1 (" + temp.resolve("node1") + ") is low on space";
      CommandResult put = node.run("put", "k", "w");
      assertThat(put.exit()).isEqualTo(3);
      assertThat(put.err()).hasLineCount(1).contains(words, "delete data");
      assertThat(node.run("get", "k").succeeded().out()).startsWith("v");
      assertThat(node.run("ctl", "usage", "-o", "json").succeeded().out())
          .contains("\"total\":{\"keys\":1,\"bytes\":2}");
      assertThat(page(node, "/api/resources")).contains("\"headroom_bytes\":-");
      node.run("delete", "k").succeeded();
      node.run("delete", "--prefix", "k").succeeded();
      assertThat(node.run("ctl", "status").succeeded().err()).contains(words);
      await(() -> page(node, "/api/health").contains(words));
      await(() -> page(node, "/api/events").contains(words));
      assertThat(page(node, "/metrics")).contains("\nflotilla_node_ready 1");

      Files.delete(other);
      await(() -> node.run("put", "k", "w").exit() == 0);
    }
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    long begin = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - begin).isLessThan(WAIT_NANOS);
      Thread.sleep(200);
    }
  }

  /** Empty while the page answers with an error. */
  private static String page(SingleNode node, String path) {
    try (InputStream in = URI.create("http://" + node.admin() + path).toURL().openStream()) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException refused) {
      return "";
    }
  }
}
