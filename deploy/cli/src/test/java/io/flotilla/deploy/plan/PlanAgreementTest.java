package io.flotilla.deploy.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.Ports;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulator and real servers give a plan the same verdict, for the same reason. */
@Tag("process")
final class PlanAgreementTest {
  @TempDir Path temp;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          1 | {max-pause: 5m}              | [restart: 1]                   | []        | 0 | change:
          1 | {}                           | [freeze: 1]                    | [thaw: 1] | 1 | majority
          1 | {max-pause: 2s, abort: true} | [freeze: 1, wait: 5m, thaw: 1] | [thaw: 1] | 1 | aborted
          2 | {}                           | [kill: 2]                      | []        | 1 | majority
          """)
  void bothWorldsAgree(int nodes, String budget, String steps, String last, int exit, String reason)
      throws IOException {
    Path plan =
        Files.write(
            temp.resolve("change.yaml"),
            List.of(
                "cluster: {nodes: " + nodes + ", groups: 1, shards: 4}",
                "load: {clients: 2}",
                "budget: " + budget,
                "steps: " + steps,
                "finally: " + last));

    for (String world : List.of("--simulate=0", "--base-port=" + Ports.base(nodes))) {
      CommandResult result =
          CommandResult.run("drill", "plan", plan.toString(), "--report=" + temp, world);

      assertThat(result.exit()).as(world + "\n" + result.err() + result.out()).isEqualTo(exit);
      assertThat(result.out()).as(world).contains(reason);
    }
  }
}
