package io.flotilla.deploy.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.Flotilla;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.playground.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A drill that gets a signal during a freeze. Its PATH is empty, so it has no kill and no ps. */
@Tag("process")
final class PlanSignalTest {
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final String PLAN =
      """
      cluster: {nodes: 1, groups: 1, shards: 4}
      load: {clients: 1}
      budget: {}
      steps:
        - freeze: 1
        - run: echo >frozen
        - wait: 10m
      finally:
        - run: echo >finally
      """;

  @TempDir Path temp;

  private final List<ProcessHandle> started = new ArrayList<>();

  @AfterEach
  void endProcesses() {
    started.forEach(ProcessHandle::destroyForcibly);
  }

  @Test
  void finalStepsRunAfterTerm() throws IOException {
    Process drill = frozenDrill();

    drill.destroy();

    until(() -> !drill.isAlive());
    assertThat(drill.exitValue()).isEqualTo(5);
    assertThat(temp.resolve("finally")).exists();
  }

  @Test
  void frozenServerEndsWithItsKilledDrill() throws IOException {
    frozenDrill().destroyForcibly();

    // A zombie has no command.
    until(() -> started.stream().allMatch(process -> process.info().command().isEmpty()));
  }

  private Process frozenDrill() throws IOException {
    Files.writeString(temp.resolve("plan.yaml"), PLAN);
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Flotilla.class.getName(),
            "drill",
            "plan",
            "plan.yaml",
            "--report=reports",
            "--base-port=" + Ports.base(1));
    builder.environment().put("PATH", temp.toString());
    Path output = temp.resolve("output");
    builder.directory(temp.toFile()).redirectErrorStream(true).redirectOutput(output.toFile());
    Process drill = builder.start();
    started.add(drill.toHandle());
    until(() -> Files.exists(temp.resolve("frozen")) || !drill.isAlive());
    assertThat(drill.isAlive()).as(Files.readString(output)).isTrue();
    drill.descendants().forEach(started::add);
    return drill;
  }

  private static void until(BooleanSupplier condition) {
    long begun = System.nanoTime();
    while (!condition.getAsBoolean()) {
      assertThat(Duration.ofNanos(System.nanoTime() - begun)).isLessThan(PATIENCE);
      Await.pause(50);
    }
  }
}
