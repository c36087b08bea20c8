package io.flotilla.deploy.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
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
          .contains("up to 16 bytes", "scans read fewer than 50 rows", "left longer keys");
      assertThat(
              bench(
                      node,
                      "--mix=get=50,insert=25,scan=25 --distribution=latest --value-bytes=100-4KiB --json")
                  .succeeded()
                  .out())
          .contains("\"mix\":\"get=50,scan=25,insert=25\"", "\"value_bytes\":\"100-4096\"");
      bench(node, "--workload=put --protocol=etcd --clean").refused("--clean");
      bench(node, "--workload=transfer --no-preload --clean").succeeded();

      assertThat(node.run("export").out()).isEqualTo(before);
    }
  }

  @Test
  void aLoadWithTransfersNamesKeysThatWereAbsentFromTheStart(@TempDir Path temp)
      throws IOException {
    try (SingleNode node = new SingleNode(temp)) {
      assertThat(
              bench(node, "--mix=get=90,transfer=10 --no-preload --allow-errors").succeeded().err())
          .contains("short balances", "keys are absent");
    }
  }

  @Test
  void aGateFailsIfItsKeysAreDeletedMeanwhile(@TempDir Path temp) throws IOException {
    try (SingleNode node = new SingleNode(temp)) {
      String gate =
          "bench --workload=get --concurrency=8 --rate=50 --seconds=2 --keys=10 --max-p99=9s";
      var load = CompletableFuture.supplyAsync(() -> node.run(gate.split(" ")));
      while (!load.isDone()) {
        node.run("delete", "--prefix=_bench/");
      }

      assertThat(load.join().err()).contains("not valid", "found no key");
      assertThat(load.join().exit()).isOne();
    }
  }

  @Test
  @Timeout(value = 3, unit = TimeUnit.MINUTES)
  void aTerminatedLoadRemovesItsKeys(@TempDir Path temp) throws Exception {
    try (SingleNode node = new SingleNode(temp)) {
      Path said = temp.resolve("said");
      terminateLoad(node, "--clean", said);

      assertThat(said).content().contains("stopping, and cleaning up", "removed");
      assertThat(count(node)).isZero();
    }
  }

  @Test
  @Timeout(value = 3, unit = TimeUnit.MINUTES)
  void aTerminatedLoadCompletesItsHistory(@TempDir Path temp) throws Exception {
    try (SingleNode node = new SingleNode(temp)) {
      Path history = temp.resolve("history.jsonl");
      terminateLoad(node, "--history=" + history, temp.resolve("said"));

      assertThat(Files.readAllLines(history))
          .filteredOn(line -> line.contains("_bench/"))
          .hasSize((int) count(node));
    }
  }

  /** Starts a load that inserts keys, and sends it SIGTERM once it has inserted some. */
  private static void terminateLoad(SingleNode node, String option, Path said) throws Exception {
    List<String> words =
        new ArrayList<>(
            List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Flotilla.class.getName()));
    String load = "bench --mix=insert=100 --concurrency=16 --seconds=600 --keys=10";
    words.addAll(List.of((load + " --endpoints=" + node.endpoint()).split(" ")));
    words.add(option);
    Process bench = new ProcessBuilder(words).redirectError(said.toFile()).start();
    try {
      while (bench.isAlive() && count(node) <= 10) {
        Thread.sleep(100);
      }
      bench.destroy();
      assertThat(bench.waitFor()).isEqualTo(4);
    } finally {
      bench.destroyForcibly();
    }
  }

  private static long count(SingleNode node) {
    return Long.parseLong(node.run("count", "--prefix=_bench/").succeeded().out().strip());
  }

  private static CommandResult bench(SingleNode node, String options) {
    return node.run((BENCH + options).split(" "));
  }
}
