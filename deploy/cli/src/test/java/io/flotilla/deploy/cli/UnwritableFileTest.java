package io.flotilla.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.data.Arguments;
import io.flotilla.deploy.playground.Ports;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A file that cannot be written is reported in one line, with its option and the cause. */
@EnabledOnOs(OS.LINUX)
@Tag("process")
final class UnwritableFileTest {
  @TempDir Path temp;

  @Test
  void benchNamesTheFileThatFailed() throws IOException {
    try (SingleNode node = new SingleNode(temp)) {
      for (String option : List.of("--history", "--report")) {
        bench(node, option, temp + "/missing/file").refused(option, "no such file or directory");
        CommandResult full = bench(node, option, "/dev/full");
        assertThat(full.err()).hasLineCount(1).contains("cannot write " + option);
        assertThat(full.exit()).isEqualTo(1);
      }
    }
  }

  @Test
  void getNamesTheFileThatFailed() throws IOException {
    try (SingleNode node = new SingleNode(temp)) {
      node.run("put", "key", "value").succeeded();

      assertThat(node.run("get", "key", "--file", "/dev/full").err()).contains("/dev/full: ");
    }
  }

  @Test
  void playgroundRefusesADirectoryThatItsConfigurationCannotName() {
    String dir = temp + "/" + Arguments.standIn(0xff);
    CommandResult.run("playground", "--base-port=" + Ports.base(3), "--dir", dir)
        .refused("the path is not text");
    assertThat(temp).isEmptyDirectory();
  }

  @Test
  void playgroundLeavesTheConfigurationOfARealNodeAlone() throws IOException {
    Path own = Files.writeString(temp.resolve("node2.yaml"), "cluster: shop\n");
    CommandResult.run("playground", "--base-port=" + Ports.base(3), "--dir", temp.toString())
        .refused("node2.yaml is not from a playground");
    assertThat(own).hasContent("cluster: shop");
  }

  @Test
  void playgroundLeavesAForeignClusterFileAlone() throws IOException {
    Path own = Files.writeString(temp.resolve("cluster.json"), "{}");
    CommandResult.run("playground", "--base-port=" + Ports.base(3), "--dir", temp.toString())
        .refused("cluster.json is not from a playground");
    assertThat(own).hasContent("{}");
  }

  @Test
  void aRenewalThatCannotWriteItsCertificateKeepsTheKey() throws IOException {
    CommandResult.run("certs", "ca", "--dir=" + temp).succeeded();
    CommandResult.run("certs", "user", "ada", "--dir=" + temp).succeeded();
    String key = Files.readString(temp.resolve("ada.key"));
    Files.createDirectories(temp.resolve("ada.crt.part/obstacle"));

    CommandResult.run("certs", "user", "ada", "--renew", "--dir=" + temp).refused("ada.crt");

    assertThat(temp.resolve("ada.key")).hasContent(key);
    assertThat(temp.resolve("ada.key.part")).doesNotExist();
  }

  private static CommandResult bench(SingleNode node, String option, String file) {
    return node.run(
        "bench",
        "--workload=put",
        "--concurrency=1",
        "--seconds=0.1",
        "--warmup=0",
        "--keys=4",
        option,
        file);
  }
}
