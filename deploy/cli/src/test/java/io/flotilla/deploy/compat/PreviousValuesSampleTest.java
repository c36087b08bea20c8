package io.flotilla.deploy.compat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Previous values in the history's files, as docs/formats/feed-history.md describes them. */
@Tag("process")
final class PreviousValuesSampleTest {
  private static final String SETTINGS =
      "feed: {history-size: 16MiB, history-age: 10000d, previous-values: [hold/]}\n";
  private static final int HEADER_BYTES = 42;
  private static final int RUN = 1;

  @TempDir Path temp;

  @Test
  void theSampleStillGivesItsPreviousValues() throws IOException {
    ReleaseSamplesTest.unpack(Path.of("../samples/previous-values.zip"), temp);
    try (SingleNode node = new SingleNode(temp, false, SETTINGS)) {
      String position = "--position-file=" + temp.resolve("feed.token");
      assertThat(
              node.run("feed", position, "--prefix=hold/", "--previous", "--cuts=1")
                  .succeeded()
                  .out()
                  .lines()
                  .filter(line -> !line.startsWith("{\"cut\"")))
          .hasSize(8)
          .containsExactlyInAnyOrderElementsOf(Files.readAllLines(temp.resolve("feed.jsonl")));
    }
  }

  /** After a rollback, release 0.8 must find each change right behind the one before it. */
  @Test
  void aReaderThatKnowsNoPreviousValuesFindsAllChanges() throws Exception {
    try (SingleNode node = new SingleNode(temp, false, SETTINGS)) {
      try (FlotillaClient client =
          FlotillaClient.connect(ClientConfig.of(List.of(node.endpoint())))) {
        client.put("hold/k", "old").join();
        client.put("hold/k", "new", PutOptions.ttl(Duration.ofHours(1))).join();
        client.delete("hold/k").join();
        client.put("hold/k", "last").join();
      }
      while (readAsRelease08().size() < 4) {
        Thread.sleep(100);
      }
    }
    assertThat(readAsRelease08())
        .containsExactly("hold/k=old", "hold/k=new", "hold/k=", "hold/k=last");
  }

  private List<String> readAsRelease08() throws IOException {
    List<String> changes = new ArrayList<>();
    Path first = temp.resolve("node1/changes/0000000000000001");
    ByteBuffer file =
        ByteBuffer.wrap(Files.exists(first) ? Files.readAllBytes(first) : new byte[0]);
    for (int at = 0;
        at + HEADER_BYTES <= file.limit() && file.get(at + 13) == RUN;
        at += HEADER_BYTES + file.getInt(at + 38)) {
      assertThat(file.get(at + 4)).as("the block's version").isOne();
      file.position(at + HEADER_BYTES);
      for (long version = file.getLong(at + 18); version < file.getLong(at + 26); version++) {
        changes.add(readChange(file));
      }
    }
    return changes;
  }

  private static String readChange(ByteBuffer in) {
    int flags = in.position(in.position() + Long.BYTES).getShort();
    byte[] key = new byte[in.getShort()];
    byte[] value = new byte[in.getInt()];
    in.get(key).get(value);
    in.position(in.position() + ((flags & 4) == 0 ? 0 : 8) + ((flags & 16) == 0 ? 0 : 8));
    return new String(key, UTF_8) + "=" + new String(value, UTF_8);
  }
}
