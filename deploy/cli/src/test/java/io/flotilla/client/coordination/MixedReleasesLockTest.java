package io.flotilla.client.coordination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.playground.SingleNode;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Clients of two releases at one lock. The property names the folder with the older one's jars. */
@Tag("process")
@EnabledIfSystemProperty(named = MixedReleasesLockTest.PREVIOUS, matches = ".+")
final class MixedReleasesLockTest {
  static final String PREVIOUS = "flotilla.previousLib";

  @TempDir Path temp;

  @Test
  void theyTakeTurnsWithGrowingTokens() throws Exception {
    Path taker =
        Path.of(LockTaker.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    String previous = System.getProperty(PREVIOUS) + "/*" + File.pathSeparator + taker;
    try (SingleNode node = new SingleNode(temp, false);
        FlotillaClient client = FlotillaClient.connect(node.endpoint())) {
      List<Process> takers =
          List.of(
              start(previous, node.endpoint(), "old", "new"),
              start(System.getProperty("java.class.path"), node.endpoint(), "new", "old"));
      try {
        for (Process each : takers) {
          assertThat(each.waitFor(5, TimeUnit.MINUTES)).as(this::log).isTrue();
          assertThat(each.exitValue()).as(this::log).isZero();
        }
      } finally {
        takers.forEach(Process::destroyForcibly);
      }

      List<String[]> turns =
          client.blocking().get("turns").orElseThrow().lines().map(it -> it.split(" ")).toList();
      assertThat(turns.stream().map(turn -> Long.valueOf(turn[0])))
          .hasSize(2 * LockTaker.THREADS * LockTaker.TURNS)
          .isSorted()
          .doesNotHaveDuplicates();
      assertThat(
              IntStream.range(1, turns.size())
                  .filter(i -> !turns.get(i)[1].equals(turns.get(i - 1)[1])))
          .as("handovers between the releases")
          .hasSizeGreaterThan(LockTaker.TURNS / 2);
    }
  }

  private Process start(String classPath, String endpoint, String name, String other)
      throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String main = LockTaker.class.getName();
    return new ProcessBuilder(
            java, "-XX:TieredStopAtLevel=1", "-cp", classPath, main, endpoint, name, other)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(temp.resolve("log").toFile()))
        .start();
  }

  private String log() {
    return contentOf(temp.resolve("log").toFile());
  }
}
