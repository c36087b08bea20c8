package io.flotilla.bench.simulation.scenario;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.bench.simulation.seed.Scenario;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.FlotillaClient;
import io.flotilla.v1.GroupStatusMessage;
import io.flotilla.v1.StatusResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Clients ask for shards of one group only. A rebalance by load spreads these over the nodes, and
 * the same load moves nothing more.
 */
final class HotShards implements Scenario {
  private static final int BUSY = 1;
  private static final int ROUNDS = 100;

  @Override
  public String name() {
    return "hot-shards";
  }

  @Override
  public void play(Scene scene) {
    FlotillaClient client = scene.client("client", Duration.ofSeconds(30));
    List<ByteString> keys = keysOf(scene, BUSY);
    ask(scene, client, keys);
    StatusResponse before = scene.await(scene.operator().admin().status());
    scene.require("one group has all the load", share(before) == 1);

    scene.await(scene.operator().admin().rebalanceByLoad(false));
    scene.settle();

    ask(scene, client, keys);
    StatusResponse after = scene.await(scene.operator().admin().status());
    scene.require("no group has most of the load", share(after) < 0.55);
    scene.require(
        "the same load moves nothing more",
        scene.await(scene.operator().admin().rebalanceByLoad(true)).getMovesCount() == 0);
  }

  /** One key for each shard that {@code gid} owns. */
  private static List<ByteString> keysOf(Scene scene, int gid) {
    List<ByteString> keys = new ArrayList<>();
    for (int shard = 0; shard < scene.shards(); shard++) {
      if (scene.phase(gid, shard).serves()) {
        int number = 0;
        while (KeySlot.shard(ByteString.copyFromUtf8("k" + number), scene.shards()) != shard) {
          number++;
        }
        keys.add(ByteString.copyFromUtf8("k" + number));
      }
    }
    return keys;
  }

  private static void ask(Scene scene, FlotillaClient client, List<ByteString> keys) {
    for (int round = 0; round < ROUNDS; round++) {
      List<CompletableFuture<?>> calls = new ArrayList<>();
      for (ByteString key : keys) {
        calls.add(client.put(key, key));
        calls.add(client.get(key));
      }
      for (CompletableFuture<?> call : calls) {
        scene.await(call);
      }
    }
  }

  /** The busiest group's share of all operations. */
  private static double share(StatusResponse status) {
    List<Long> operations =
        status.getGroupsList().stream().map(GroupStatusMessage::getOperations).toList();
    long all = operations.stream().mapToLong(Long::longValue).sum();
    return (double) operations.stream().mapToLong(Long::longValue).max().orElseThrow() / all;
  }
}
