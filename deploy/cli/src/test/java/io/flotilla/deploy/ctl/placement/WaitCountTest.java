package io.flotilla.deploy.ctl.placement;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.cli.CommandTree;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.SingleNode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The summary of {@code --wait}. */
@Tag("process")
final class WaitCountTest {
  @Test
  void countsTheShardsThatHaveMovedBeforeItsFirstLook(@TempDir Path temp) throws IOException {
    try (SingleNode node = new SingleNode(temp);
        FlotillaClient client = FlotillaClient.connect(ClientConfig.of(List.of(node.endpoint())))) {
      node.run("ctl", "rebalance", "--wait").succeeded();
      long owned =
          client.admin().query(-1).join().shards().stream()
              .filter(shard -> shard.owner() == 2)
              .count();
      // The command prints the map version between its change and its first look.
      PrintStream slow =
          new PrintStream(OutputStream.nullOutputStream(), false, UTF_8) {
            @Override
            public void println(String line) {
              node.run("ctl", "rebalance", "--wait").succeeded();
            }
          };
      ByteArrayOutputStream err = new ByteArrayOutputStream();
      Shell shell =
          new Shell(
              InputStream.nullInputStream(),
              slow,
              new PrintStream(err, true, UTF_8),
              Map.of(),
              false);

      new CommandTree(shell).run("ctl", "leave", "2", "--wait", "--endpoints=" + node.endpoint());

      assertThat(owned).isGreaterThan(1);
      assertThat(err.toString(UTF_8)).contains("settled: " + owned + " shards moved");
    }
  }
}
