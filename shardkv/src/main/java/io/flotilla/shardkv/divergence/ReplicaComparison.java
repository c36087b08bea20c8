package io.flotilla.shardkv.divergence;

import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.function.Consumer;

/** Compares the replicas of a group before a step that deletes some copies of its data. */
public interface ReplicaComparison {
  /** Tells {@code then} whether any differ, perhaps at once. A silent replica is left out. */
  void compare(OpenGroup group, Consumer<Boolean> then);
}
