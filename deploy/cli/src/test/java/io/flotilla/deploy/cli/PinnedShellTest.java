package io.flotilla.deploy.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.playground.SingleNode;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shell with {@code --cluster} whose address passes to another cluster between two lines. */
@Tag("process")
final class PinnedShellTest {
  @Test
  void anAdminCommandDoesNotChangeTheOtherCluster(@TempDir Path temp) throws Exception {
    try (SingleNode staging = new SingleNode(temp.resolve("staging"));
        PipedOutputStream keyboard = new PipedOutputStream();
        RunningCommand shell =
            new RunningCommand(
                new PipedInputStream(keyboard),
                "shell",
                "--endpoints",
                staging.endpoint(),
                "--cluster",
                idOf(staging))) {
      keyboard.write("ctl status\n".getBytes(UTF_8));
      keyboard.flush();
      shell.await(idOf(staging));

      try (SingleNode production = staging.replace(temp.resolve("production"))) {
        keyboard.write("ctl placement --copy-rate 64KiB\nexit\n".getBytes(UTF_8));
        keyboard.flush();

        assertThat(shell.exit()).as(shell.output()).isNotZero();
        assertThat(production.run("ctl", "placement").out()).contains("copy rate: unlimited");
      }
    }
  }

  private static String idOf(SingleNode node) {
    try (FlotillaClient client = FlotillaClient.connect(node.endpoint())) {
      return client.admin().clusterId().join();
    }
  }
}
