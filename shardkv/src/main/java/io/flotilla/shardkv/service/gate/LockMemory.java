package io.flotilla.shardkv.service.gate;

import io.flotilla.base.runtime.HeapBudget;
import io.flotilla.shardkv.rules.TransactionRows;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.TransactionId;
import io.flotilla.shardkv.service.message.TransactionIntake;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import io.flotilla.v1.Operation;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Keeps the locks of large transactions from filling the heap. On the loop.
 *
 * <p>A lock holds the values that its transaction will write. The rules limit the locks of each
 * shard, which adds up to a gigabyte for 256 shards, and they cannot know the heap, because all
 * replicas must apply alike. So a leader proposes no large prepare while the replicas of its node
 * hold their share of it.
 *
 * <p>Refusing all of them does not work: thirty transactions would each hold a part of their locks,
 * and wait for the rest until they time out. So the one that holds the most always goes on.
 */
public final class LockMemory {
  private final NodeState node;
  private final long bytesMax;

  public LockMemory(NodeState node) {
    this.node = node;
    this.bytesMax = node.bytesMax(HeapBudget.LOCKS);
  }

  /** Whether a write may be proposed now. */
  public boolean admits(Operation write) {
    if (!write.hasPrepare() || write.getPrepare().getSerializedSize() <= Limits.LOCK_BYTES_MIN) {
      return true;
    }
    List<TransactionRows> replicas =
        node.groups().stream()
            .map(OpenGroup::machine)
            .map(machine -> machine.transactions())
            .toList();
    long bytes = replicas.stream().mapToLong(TransactionRows::largeLockBytes).sum();
    return 2 * bytes < bytesMax
        || footprint(replicas) < bytesMax
        || largest(replicas).equals(Optional.of(TransactionIntake.lockOf(write).transaction()));
  }

  /** A lock has an array for each value, which takes at most twice its length from the heap. */
  private static long footprint(List<TransactionRows> replicas) {
    return replicas.stream()
        .flatMap(replica -> replica.largeLocks().values().stream())
        .mapToLong(bytes -> HeapBudget.footprint(bytes) == bytes ? bytes : 2L * bytes)
        .sum();
  }

  private static Optional<TransactionId> largest(List<TransactionRows> replicas) {
    Map<TransactionId, Long> held = new TreeMap<>();
    for (TransactionRows replica : replicas) {
      replica
          .largeLocks()
          .forEach((id, bytes) -> held.merge(id.transaction(), (long) bytes, Long::sum));
    }
    return held.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
  }
}
