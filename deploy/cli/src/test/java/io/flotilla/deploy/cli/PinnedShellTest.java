package io.flotilla.deploy.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.SingleNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A shell with {@code --cluster} whose address passes to another cluster between two lines. */
@Tag("process")
final class PinnedShellTest {
  private final ByteArrayOutputStream said = new ByteArrayOutputStream();

  @Test
  void anAdminCommandDoesNotChangeTheOtherCluster(@TempDir Path temp) throws Exception {
    try (SingleNode staging = new SingleNode(temp.resolve("staging"));
        PipedOutputStream keyboard = new PipedOutputStream()) {
      String id = idOf(staging);
      FutureTask<Integer> shell = start(keyboard, staging.endpoint(), id);
      keyboard.write("ctl status\n".getBytes(UTF_8));
      keyboard.flush();
      while (!said.toString(UTF_8).contains(id)) {
        assertThat(shell).as(said.toString(UTF_8)).isNotDone();
        Thread.sleep(50);
      }

      try (SingleNode production = staging.replace(temp.resolve("production"))) {
        keyboard.write("ctl placement --copy-rate 64KiB\nexit\n".getBytes(UTF_8));
        keyboard.flush();

        assertThat(shell.get()).as(said.toString(UTF_8)).isNotZero();
        assertThat(production.run("ctl", "placement").out()).contains("copy rate: unlimited");
      }
    }
  }

  private FutureTask<Integer> start(PipedOutputStream keyboard, String endpoint, String id)
      throws IOException {
    PrintStream out = new PrintStream(said, true, UTF_8);
    Shell streams = new Shell(new PipedInputStream(keyboard), out, out, Map.of(), false);
    FutureTask<Integer> shell =
        new FutureTask<>(
            () -> new CommandTree(streams).run("shell", "--endpoints", endpoint, "--cluster", id));
    Thread.ofPlatform().daemon().start(shell);
    return shell;
  }

  private static String idOf(SingleNode node) {
    try (FlotillaClient client = FlotillaClient.connect(node.endpoint())) {
      return client.admin().clusterId().join();
    }
  }
}
