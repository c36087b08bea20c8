package io.flotilla.copies.restore;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.deploy.backup.ShellSeams;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A restore ends no live key for lack of memory. */
@Tag("process")
final class LiveDeadlinesTest {
  @Test
  void deadlinesThatDoNotFitAreKeptAndLeasesAreRefused(@TempDir Path temp) throws IOException {
    ByteString key = copyFromUtf8("session");
    try (SingleNode node = new SingleNode(temp);
        FlotillaClient client = FlotillaClient.connect(node.endpoint())) {
      client.put(key, key, PutOptions.ttl(Duration.ofHours(1))).join();
      LiveDeadlines live = new LiveDeadlines(client, new ShellSeams(Shell.real()), 1);
      live.read(Range.all(), true);

      JsonLine.Change expired = new JsonLine.Change(key, Optional.of(key), 1, false);
      assertThat(live.renewed(expired).isAlive(Instant.now())).isTrue();
      assertThat(live.renewed(expired.at(copyFromUtf8("absent"))).expiresAt()).isEqualTo(1);

      client
          .put(key, key, PutOptions.lease(client.grantLease(key, Duration.ofHours(1)).join()))
          .join();
      assertThatThrownBy(() -> live.read(Range.all(), true))
          .hasMessageContaining("longer --prefix");
    }
  }
}
