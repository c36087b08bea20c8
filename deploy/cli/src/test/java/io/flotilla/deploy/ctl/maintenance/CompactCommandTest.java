package io.flotilla.deploy.ctl.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.deploy.playground.SingleNode;
import io.flotilla.internal.v1.CompactResponse;
import io.flotilla.v1.NodeMessage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ctl compact} frees space at once, and names the nodes that did not. */
@Tag("process")
final class CompactCommandTest {
  private static final int MIB = 1 << 20;

  @TempDir Path temp;
  private final NodeCompaction third =
      new NodeCompaction(NodeMessage.newBuilder().setNode(3).build());

  @Test // a node by itself would leave both the rows and the log
  void freesEvenALittleDeadData() throws IOException {
    byte[] noise = new byte[MIB / 2];
    new SplittableRandom(1).nextBytes(noise);
    Path value = Files.write(temp.resolve("value"), noise);
    try (SingleNode node = new SingleNode(temp.resolve("cluster"))) {
      for (int i = 0; i < 16; i++) {
        node.run("put", "{a}" + i, "--file", value.toString()).succeeded();
      }
      node.run("ctl", "compact", "--wait").succeeded();
      assertThat(size("groups")).isGreaterThan(8L * MIB);
      node.run("delete-many", "{a}0", "{a}1").succeeded();

      assertThat(node.run("ctl", "compact", "--wait").succeeded().out()).contains("done");
      assertThat(size("groups")).isBetween(7L * MIB, 15L * MIB / 2);
      assertThat(size("wal")).isLessThanOrEqualTo(3L * MIB);
      assertThat(node.run("ctl", "compact").succeeded().out()).contains("started");
    }
  }

  @Test
  void silentNodeIsNamed() {
    third.failed(new RpcFailure(RpcFailure.Code.NO_ANSWER, "no answer"));
    assertThat(third.trouble()).startsWith("node 3 is not available");
  }

  @Test
  void nodeThatHasRestartedDoesNotCountAsDone() {
    third.answered(CompactResponse.newBuilder().setLife(1).setRunning(true).build());
    third.answered(CompactResponse.newBuilder().setLife(2).build());
    assertThat(third.trouble()).isEqualTo("node 3 has restarted meanwhile");
  }

  @Test
  void lackOfSpaceIsAFailure() {
    third.answered(CompactResponse.newBuilder().setFailure("no space").build());
    assertThat(third.hasFailed()).isTrue();
  }

  private long size(String directory) throws IOException {
    try (Stream<Path> files = Files.walk(temp.resolve("cluster/node1").resolve(directory))) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }
}
