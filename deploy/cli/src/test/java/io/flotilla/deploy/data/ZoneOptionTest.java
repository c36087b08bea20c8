package io.flotilla.deploy.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands in a zone that no node has. */
@Tag("process")
final class ZoneOptionTest {
  @Test
  void theOptionAndTheVariableGetOneWarningAndAnAnswer(@TempDir Path temp) throws IOException {
    try (SingleNode node = new SingleNode(temp)) {
      node.run("put", "k", "v").succeeded();
      assertThat(node.run("get", "k").succeeded().err()).isEmpty();

      CommandResult named = node.run("get", "k", "--zone=mars").succeeded();
      assertThat(named.out()).isEqualTo("v");
      assertThat(named.err())
          .isEqualTo(
              "warning: no node is in the zone mars, so no read is served nearby;"
                  + " no node has set node.zone\n");

      Map<String, String> env =
          Map.of("FLOTILLA_ENDPOINTS", node.endpoint(), "FLOTILLA_ZONE", "venus");
      String bench =
          "bench --workload=get --concurrency=2 --connections=2 --seconds=0.2 --keys=10 --warmup=0";
      for (String command : List.of("scan", bench)) {
        assertThat(CommandResult.run(env, new byte[0], command.split(" ")).succeeded().err())
            .containsOnlyOnce("no node is in the zone venus");
      }
    }
  }
}
