package io.flotilla.shardkv.divergence;

import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.SuspectMove;
import io.flotilla.shardkv.group.KvMachine;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The moves whose destination may hold the rows of a wrong replica. The replicas of the source tell
 * each other, because its next leader would continue the copy. Owned by the loop.
 */
final class SuspectMoves {
  /** The epoch of each shard's latest such move. */
  private final TreeMap<Integer, Long> epochs = new TreeMap<>();

  /** Adds the moves out of this replica's group. */
  void addLeaving(KvMachine machine) {
    for (int shard = 0; shard < machine.shardBound(); shard++) {
      if (machine.shard(shard).phase().leaves()) {
        epochs.merge(shard, machine.shard(shard).transit().epoch(), Math::max);
      }
    }
  }

  void addAll(List<SuspectMove> moves) {
    moves.forEach(move -> epochs.merge(move.getShard(), move.getEpoch(), Math::max));
  }

  boolean contains(int shard, long epoch) {
    return epochs.getOrDefault(shard, 0L) >= epoch;
  }

  /** Forgets the moves that the controller has decided, and returns the others. */
  List<SuspectMove> undecided(Optional<ShardMap> map) {
    map.ifPresent(known ->
        epochs.entrySet().removeIf(each -> !isAhead(each.getKey(), each.getValue(), known)));
    return epochs.entrySet().stream().map(each -> move(each.getKey(), each.getValue())).toList();
  }

  private static boolean isAhead(int shard, long epoch, ShardMap map) {
    return shard >= 0 && shard < map.shardCount() && epoch > map.shard(shard).epoch();
  }

  private static SuspectMove move(int shard, long epoch) {
    return SuspectMove.newBuilder().setShard(shard).setEpoch(epoch).build();
  }
}
