package io.flotilla.client.scan;

import io.flotilla.client.call.PendingCall;
import io.flotilla.v1.Operation;
import java.util.List;
import java.util.SortedMap;
import java.util.function.BooleanSupplier;

/** Those who answer for the shards of a range: the leaders, or the pins of a view. On the loop. */
public interface Owners {
  /** The number of shards; 0 while it is unknown. */
  int shardCount();

  /** A number from 1 that the shards of one owner share; 0 if the shard has no owner. */
  int ownerOf(int shard);

  /** All shards by {@link #ownerOf}, without work for each. The caller must not change them. */
  SortedMap<Integer, List<Integer>> shardsByOwner();

  /** Asks the owner of {@code shard}. */
  Asked ask(
      Operation.Builder read, int shard, long deadlineNanos, PendingCall.Completion completion);

  /** Looks for the owners again, because a shard was not where it was expected. */
  default void refresh() {}

  /** Why the shards are unknown, for error messages. */
  default String cause() {
    return "the shards are unknown";
  }

  /** A request that was made. */
  record Asked(BooleanSupplier isDone, Runnable cancel) {}
}
