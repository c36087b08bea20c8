package io.flotilla.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code flotilla bench} in a cluster that holds other keys. */
@Tag("process")
final class BenchKeysTest {
  private static final String BENCH = "bench --concurrency=1 --seconds=0.1 --warmup=0 --keys=10 ";

  @Test
  void aLoadStaysBelowItsPrefixAndRemovesOnlyThat(@TempDir Path temp) throws IOException {
    try (SingleNode node = new SingleNode(temp)) {
      node.run("put-many", "0000000000000007", "mine", "7", "mine").succeeded();
      String before = node.run("export").out();

      assertThat(bench(node, "--workload=get").succeeded().err()).contains("_bench/", "--clean");
      assertThat(node.run("count", "--prefix=_bench/").out()).isEqualTo("10\n");
      assertThat(bench(node, "--workload=e --key-bytes=1").succeeded().err())
          .contains("up to 8 bytes");
      bench(node, "--workload=put --protocol=etcd --clean").refused("--clean");
      bench(node, "--workload=transfer --no-preload --clean").succeeded();

      assertThat(node.run("export").out()).isEqualTo(before);
    }
  }

  private static CommandResult bench(SingleNode node, String options) {
    return node.run((BENCH + options).split(" "));
  }
}
