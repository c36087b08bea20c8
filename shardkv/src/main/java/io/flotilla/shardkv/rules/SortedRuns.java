package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.rules.command.ReservedStep;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.Namespace;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Knows the highest key of each shard that has been empty and has only got ascending keys since, as
 * in a restore or a first copy. Keys above it have no old rows to look for. This is no replicated
 * state: a replica that has forgotten it looks, and comes to the same result.
 */
public final class SortedRuns {
  private final ShardStates states;
  private final TreeMap<Integer, End> ends = new TreeMap<>();

  /** The highest key of a shard, and the state in which it was the highest. */
  private record End(ByteString key, Namespace namespace, long counter) {}

  SortedRuns(ShardStates states) {
    this.states = states;
  }

  /** Whether {@code entries} are puts of ascending keys, above all that the shard has. */
  public boolean isNext(int shard, List<ReservedStep.Entry> entries) {
    Optional<ByteString> highest = highest(shard);
    if (highest.isEmpty() || entries.isEmpty()) {
      return false;
    }
    ByteString before = highest.get();
    for (ReservedStep.Entry entry : entries) {
      // SAFETY only-ascending-keys-are-new: a key that exists would be counted twice
      if (entry.value().isEmpty() || KeyOrder.UNSIGNED.compare(before, entry.key()) >= 0) {
        return false;
      }
      before = entry.key();
    }
    return true;
  }

  /** The entries for which {@link #isNext} was true have just been written, up to {@code key}. */
  void extend(int shard, ByteString key) {
    ends.put(shard, now(shard, key));
  }

  private Optional<ByteString> highest(int shard) {
    if (states.get(shard).tally().rows() == 0) {
      return Optional.of(ByteString.EMPTY);
    }
    End end = ends.get(shard);
    if (end == null) {
      return Optional.empty();
    }
    // SAFETY any-change-ends-a-run: it may have added a higher key
    if (!end.equals(now(shard, end.key()))) {
      return Optional.empty();
    }
    return Optional.of(end.key());
  }

  private End now(int shard, ByteString key) {
    ShardState state = states.get(shard);
    return new End(key, state.namespace(shard), state.tally().counter());
  }
}
