package io.flotilla.deploy.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code export} at a feature level that has neither views nor the probe before them. */
@Tag("process")
final class OldLevelExportTest {
  @Test
  void itFallsBackLongBeforeItsDeadline(@TempDir Path temp) throws IOException {
    try (SingleNode node = new SingleNode(temp, false, "upgrade:\n  feature-level: 2\n")) {
      node.run("put", "k", "v").succeeded();
      long start = System.nanoTime();

      CommandResult export = node.run("export", "--timeout=60s").succeeded();

      assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(45));
      assertThat(export.out()).contains("\"k\"");
      assertThat(export.err()).contains("may split transactions");
    }
  }
}
