package io.flotilla.threads.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.KeyValueStore;
import io.flotilla.testkit.FlotillaCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

@ExtendWith(FlotillaCluster.class)
@Tag("process")
class ThreadsOnClusterTest extends ThreadsContract {
  private final FlotillaCluster cluster;

  ThreadsOnClusterTest(FlotillaCluster cluster) {
    super(cluster.client());
    this.cluster = cluster;
  }

  @Override
  KeyValueStore clientOn(Executor executor) {
    return cluster.client().withExecutor(executor);
  }

  @Test
  void aTaskOnTopOfATransactionDoesNotWaitForTheWindowThatThatFills() {
    var one = cluster.client().withWindow(1).blocking();
    CompletableFuture<String> key = new CompletableFuture<>();
    CompletableFuture<Long> stage = key.thenApply(name -> one.increment(name, 1));
    one.runAtomically(_ -> key.complete("window"));

    assertThat(stage.join()).isOne();
  }

  @Test
  void aPoolWhoseThreadWaitsForAWindowStillRunsTheFunctionThatFillsIt() {
    ThreadKind.COMMON_POOL.run(
        1,
        _ -> {
          FlotillaClient one =
              cluster.client().withWindow(1).withExecutor(ThreadKind.COMMON_POOL.newExecutor());
          var first = one.atomically(tx -> tx.get("absent"));
          var second = one.atomically(tx -> tx.get("absent"));
          assertThat(second.join()).isEqualTo(first.join());
        });
  }

  @Test
  @Timeout(400)
  void theContractHoldsInAJvmWithTwoProcessors(@TempDir Path folder) throws Exception {
    Path output = folder.resolve("output");
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:ActiveProcessorCount=2",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                ContractMain.class.getName(),
                String.join(",", cluster.endpoints()))
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      boolean hasPassed = jvm.waitFor(6, TimeUnit.MINUTES) && jvm.exitValue() == 0;
      assertThat(hasPassed).as(Files.readString(output)).isTrue();
      assertThat(output).content().contains("tasksTakeTurnsWithALock [COMMON_POOL]");
    } finally {
      jvm.destroyForcibly();
    }
  }
}
