package io.flotilla.copies.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.ProgressCounter;
import io.flotilla.copies.storage.DirectoryStorage;
import io.flotilla.copies.storage.Encoding;
import io.flotilla.copies.storage.Place;
import io.flotilla.deploy.backup.ShellSeams;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a backup without a cut takes from each group, when the cluster changes under it. */
@Tag("process")
final class BackupRoundTest {
  @TempDir Path temp;

  @Test
  void shardIsTakenOnlyFromAnOwnerThatServesIt() throws IOException {
    Place target = new Place(new DirectoryStorage(temp.resolve("backup")), Encoding.PLAIN);
    CopySeams seams = new ShellSeams(Shell.real());
    try (SingleNode node = new SingleNode(temp.resolve("cluster"));
        FlotillaClient client = FlotillaClient.connect(node.endpoint());
        BackupWriter writer =
            new BackupWriter(target, BackupWriter.PREFIX, Optional.empty(), seams)) {
      node.run("put", "k", "v").succeeded();
      ShardMap stale = client.admin().query(-1).join();
      node.run("ctl", "move", "0", "" + (3 - stale.shard(0).owner()), "--wait").succeeded();

      new ShardCopier(
              client, writer, seams, new ProgressCounter(seams, "records"), Duration.ofSeconds(5))
          .round(stale, new TreeSet<>(), new TreeSet<>());

      assertThat(IntStream.range(0, stale.shardCount()).filter(writer::has))
          .containsExactly(1, 2, 3);
    }
  }
}
