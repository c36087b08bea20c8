package io.flotilla.deploy.ctl.placement;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.flotilla.deploy.playground.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("process")
final class LocateCommandTest {
  @Test
  void aKeyLeadsToItsShardGroupAndNodes(@TempDir Path dir) throws IOException {
    try (SingleNode node = new SingleNode(dir)) {
      ObjectMapper json = new ObjectMapper();
      JsonNode shards = json.readTree(node.run("ctl", "query", "-o", "json").out()).get("shards");
      JsonNode found =
          json.readTree(
              node.run("ctl", "locate", "foo", "a{foo}\n", "-o", "json").succeeded().out());

      int slot = 12_182; // Redis Cluster gives foo this slot.
      int shard = slot * shards.size() / 16_384;
      assertThat(found.findValuesAsText("key")).containsExactly("foo", "a{foo}\\x0a");
      for (JsonNode row : found) {
        assertThat(row.get("slot").asInt()).isEqualTo(slot);
        assertThat(row.get("shard").asInt()).isEqualTo(shard);
        assertThat(row.get("group")).isEqualTo(shards.get(shard).get("owner"));
        assertThat(row.get("leader").asInt()).isEqualTo(1);
        assertThat(row.get("nodes")).hasToString("[1]");
      }
      node.run("ctl", "locate", "").refused("a key has 1 to 4096 bytes");
    }
  }
}
