package io.flotilla.deploy.ctl.inspect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.cli.CommandTree;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.RealCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verdict of {@code ctl verify} when it may have missed something. */
@Tag("process")
final class VerifyCommandTest {
  @TempDir Path temp;

  @Test
  void aSilentNodeWithoutDataFailsTheCheckUnlessItIsLenient() throws IOException {
    try (RealCluster cluster = new RealCluster(4, 1, 3, 4, temp).start()) {
      run(cluster, "ctl verify --wait").succeeded();
      cluster.kill(4);

      CommandResult strict = run(cluster, "ctl verify --wait");

      assertThat(strict.exit()).isEqualTo(3);
      assertThat(strict.err()).contains("node 4 does not respond", "--no-strict accepts that");
      assertThat(run(cluster, "ctl verify --wait --no-strict").succeeded().err())
          .contains("node 4 does not respond");
    }
  }

  @Test
  void aWaitingCheckBeginsAgainAfterAMove() throws IOException {
    try (RealCluster cluster = new RealCluster(3, 2, 3, 4, temp).start()) {
      run(cluster, "ctl move 0 1 --wait").succeeded();
      cluster.kill(3);
      ByteArrayOutputStream said = new ByteArrayOutputStream();
      PrintStream out = new PrintStream(said, true, UTF_8);
      Shell shell = new Shell(InputStream.nullInputStream(), out, out, env(cluster), false);
      CompletableFuture<Integer> exit =
          CompletableFuture.supplyAsync(
              () -> new CommandTree(shell).run("ctl", "verify", "--wait"));
      while (!exit.isDone() && !said.toString(UTF_8).contains("still waiting")) {
        Await.pause(100);
      }

      run(cluster, "ctl move 0 2 --wait").succeeded();
      cluster.restart(3);

      assertThat(exit.join()).as(() -> said.toString(UTF_8)).isZero();
      assertThat(said.toString(UTF_8)).contains("so it begins again").doesNotContain("warning");
    }
  }

  private static CommandResult run(RealCluster cluster, String line) {
    return CommandResult.run(env(cluster), new byte[0], line.split(" "));
  }

  private static Map<String, String> env(RealCluster cluster) {
    return Map.of("FLOTILLA_ENDPOINTS", String.join(",", cluster.endpoints()));
  }
}
