package io.flotilla.shardkv.move;

import io.flotilla.shardkv.divergence.ReplicaComparison;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.function.Consumer;

/** A group of one replica, which differs from no other. */
final class LoneReplica implements ReplicaComparison {
  @Override
  public void compare(OpenGroup group, Consumer<Outcome> then) {
    then.accept(Outcome.AGREE);
  }

  @Override
  public boolean suspects(int shard, long epoch) {
    return false;
  }
}
