package io.flotilla.deploy.ctl.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.RealCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The verdict of {@code ctl upgrade finish}. */
@Tag("process")
final class UpgradeCommandTest {
  @Test
  void anUpgradeIsNotCompleteBesideADeadNodeUnlessThatIsDrained(@TempDir Path temp)
      throws IOException {
    try (RealCluster cluster = new RealCluster(4, 1, 3, 4, temp).start()) {
      CommandResult.run(
              "ctl",
              "drain",
              "4",
              "--wait",
              "--timeout=60s",
              "--endpoints",
              cluster.endpoints().getFirst())
          .succeeded();
      cluster.kill(4);
      finish(cluster, "--strict").succeeded();
      cluster.kill(3);

      CommandResult refused = finish(cluster, "--before-standbys");

      assertThat(refused.exit()).isOne();
      assertThat(refused.err()).contains("nodes [3] do not respond", "--no-strict");
      assertThat(finish(cluster, "--no-strict").succeeded().err()).contains("warning: nodes [3]");
    }
  }

  private static CommandResult finish(RealCluster cluster, String flag) {
    Map<String, String> env = Map.of("FLOTILLA_ENDPOINTS", String.join(",", cluster.endpoints()));
    return CommandResult.run(env, new byte[0], "ctl", "upgrade", "finish", flag, "--timeout=30s");
  }
}
