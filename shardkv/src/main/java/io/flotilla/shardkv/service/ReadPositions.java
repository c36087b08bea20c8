package io.flotilla.shardkv.service;

import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ReadPosition;

/** Tells a get that asks for it how far this replica is. Owned by the loop. */
final class ReadPositions {
  private ReadPositions() {}

  /** Call it after the row was read, because an absent key is only as old as the counter. */
  static Outcome addTo(Outcome got, OpenGroup group, Operation get) {
    if (!get.getGet().getWithPosition()) {
      return got;
    }
    ReadPosition.Builder position =
        ReadPosition.newBuilder()
            .setGroup(group.gid())
            .setTerm(group.isLedHere() ? group.raft().term() : 0)
            .setShard(of(group, get.getShard()));
    if (get.getGet().getWithOtherShards()) {
      for (int shard : group.machine().servedShards()) {
        if (shard != get.getShard()) {
          position.addOthers(of(group, shard));
        }
      }
    }
    return got.toBuilder().setGet(got.getGet().toBuilder().setPosition(position)).build();
  }

  private static ReadPosition.Shard.Builder of(OpenGroup group, int shard) {
    ShardState.Tally tally = group.machine().shard(shard).tally();
    return ReadPosition.Shard.newBuilder()
        .setShard(shard)
        .setCounter(tally.counter())
        .setEra(tally.eras().current());
  }
}
