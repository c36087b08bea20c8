package io.flotilla.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.KeyValueStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class FlotillaClusterTest {
  @RegisterExtension static final FlotillaCluster CLUSTER = new FlotillaCluster();
  private static final ByteString KEY = ByteString.copyFromUtf8("key");

  @BeforeAll
  static void put(KeyValueStore store) {
    store.put("key", "value").join();
  }

  @Test
  void anotherNodeTakesOverFromAKilledLeader() {
    int killed = CLUSTER.killLeader("key");

    assertThat(CLUSTER.get("key").join()).contains("value");
    assertThat(CLUSTER.leaderOf(KEY)).isNotEqualTo(killed);
    CLUSTER.restart(killed);
  }

  @Test
  void killedNodesServeNothingAndRestartWithTheirData() {
    CLUSTER.kill(1);
    CLUSTER.kill(2);
    assertThatThrownBy(CLUSTER.withDeadline(Duration.ofMillis(300)).get("key")::join)
        .hasCauseInstanceOf(FlotillaException.class);
    assertThatThrownBy(() -> CLUSTER.moveShard(KEY)).hasMessageContaining("no majority");

    CLUSTER.kill(3);
    CLUSTER.restart(1);
    CLUSTER.restart(2);
    CLUSTER.restart(3);
    assertThat(CLUSTER.get("key").join()).contains("value");
  }

  @Test
  void failedRestartNamesThePortAndCanBeRepeated() throws IOException {
    String[] endpoint = CLUSTER.endpoints().get(2).split(":");
    CLUSTER.kill(3);
    try (ServerSocket taken =
        new ServerSocket(Integer.parseInt(endpoint[1]), 1, InetAddress.getByName(endpoint[0]))) {
      assertThatThrownBy(() -> CLUSTER.restart(3))
          .hasMessageContainingAll("cannot restart node 3", "port " + taken.getLocalPort());
    }

    CLUSTER.restart(3);
    CLUSTER.kill(1);
    assertThat(CLUSTER.get("key").join()).contains("value");
    CLUSTER.restart(1);
  }

  @Test
  void aShardMovesAwayAndBack(FlotillaClient client) {
    ShardMap map = client.admin().query(-1).join();
    int shard = map.shardOf(KEY);

    assertThat(CLUSTER.moveShard("key"))
        .isNotEqualTo(map.shard(shard).owner())
        .isEqualTo(client.admin().query(-1).join().shard(shard).owner());
    assertThat(CLUSTER.moveShard("key")).isEqualTo(map.shard(shard).owner());
    assertThat(client.get("key").join()).contains("value");
  }

  @Test
  void aSecondClusterIsEmptyAndFreesItsPorts() throws IOException {
    FlotillaCluster second = new FlotillaCluster().start();
    try (second) {
      assertThat(second.get("key").join()).isEmpty();
    }

    assertThatThrownBy(second.get("key")::join).hasCauseInstanceOf(FlotillaException.class);
    for (String endpoint : second.endpoints()) {
      String[] parts = endpoint.split(":");
      new ServerSocket(Integer.parseInt(parts[1]), 1, InetAddress.getByName(parts[0])).close();
    }
  }

  @Test
  void misuseIsExplained() {
    assertThatThrownBy(() -> CLUSTER.kill(4)).hasMessage("the nodes are 1 to 3, not 4");
    assertThatThrownBy(new FlotillaCluster()::endpoints).hasMessageContaining("not started");
  }

  @Nested
  class ANestedClass {
    @Test
    void sharesTheCluster() {
      assertThat(CLUSTER.get("key").join()).contains("value");
    }
  }
}
