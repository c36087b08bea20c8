package io.flotilla.shardctrler.seat;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandTree;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.RealCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;
import org.junit.jupiter.api.io.TempDir;

/** Moves the controller away from its initial nodes, with real processes. */
@Tag("process")
final class SeatsProcessTest {
  @TempDir Path temp;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private RealCluster cluster;

  @BeforeEach
  void start() throws IOException {
    cluster =
        new RealCluster(4, 1, 3, 16, temp.resolve("cluster"))
            .startProcesses("-XX:TieredStopAtLevel=1");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  @Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = ThreadMode.SEPARATE_THREAD)
  void aDeadHolderIsReplacedAndMayTakeAnotherSeatLater() throws IOException {
    run(1, "put", "k", "v");
    cluster.kill(3);
    run(1, "ctl", "replace", "0", "3", "4", "--wait");
    run(4, "ctl", "status");
    assertThat(out()).contains("controller on nodes 1,2,4, led by");

    cluster.restart(3);
    run(3, "get", "k");
    run(2, "ctl", "replace", "0", "1", "3", "--wait");
    run(2, "ctl", "drain", "2", "--wait");
    run(4, "ctl", "status");
    assertThat(out()).contains("controller on nodes 1,3,4, led by");

    // Its configuration still lists the initial controllers.
    cluster.kill(2);
    cluster.restart(2);
    run(2, "get", "k");
    assertThat(out()).isEqualTo("v");
  }

  private String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  /** Asks {@code node} alone. */
  private void run(int node, String... words) {
    out.reset();
    Shell shell =
        new Shell(
            InputStream.nullInputStream(),
            new PrintStream(out, true, StandardCharsets.UTF_8),
            new PrintStream(err, true, StandardCharsets.UTF_8),
            Map.of(),
            false);
    List<String> command = new ArrayList<>(List.of(words));
    command.addAll(List.of("--endpoints", cluster.endpoints().get(node - 1), "--timeout", "60s"));
    assertThat(new CommandTree(shell).run(command.toArray(new String[0])))
        .as(() -> String.join(" ", command) + ": " + err.toString(StandardCharsets.UTF_8))
        .isZero();
  }
}
