package io.flotilla.shardkv.divergence;

import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.function.Consumer;

/** Compares the replicas of a group before a step that deletes some copies of its data. */
public interface ReplicaComparison {
  /** What a comparison has found. */
  enum Outcome {
    /** A majority of the voters has answered, and no difference has shown. */
    AGREE,
    DIFFER,
    /** Too few have answered. */
    UNKNOWN
  }

  /** Calls {@code then} once, perhaps at once. */
  void compare(OpenGroup group, Consumer<Outcome> then);

  /** Whether replicas of the source have differed during the move of a shard to this epoch. */
  boolean suspects(int shard, long epoch);
}
