package io.flotilla.deploy.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.playground.SingleNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class ReplacedClusterTest {
  @Test
  void archiverEndsAndNamesTheNewCluster(@TempDir Path temp) throws Exception {
    Path series = temp.resolve("series");
    try (SingleNode old = new SingleNode(temp.resolve("old"))) {
      FutureTask<CommandResult> archiver =
          new FutureTask<>(
              () -> old.run("archive", series.toString(), "--wait", "--interval=200ms"));
      new Thread(archiver).start();
      try {
        while (!archiver.isDone() && Files.notExists(series.resolve("archive"))) {
          Await.pause(50);
        }
        try (SingleNode fresh = old.replace(temp.resolve("fresh"))) {
          CommandResult result = archiver.get(2, TimeUnit.MINUTES);

          assertThat(result.err())
              .contains("answers at all endpoints", "restart")
              .doesNotContain("token");
          assertThat(result.exit()).isEqualTo(2);
          assertThat(fresh.endpoint()).isEqualTo(old.endpoint());
        }
      } finally {
        archiver.cancel(true);
      }
    }
  }
}
