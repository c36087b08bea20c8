package io.flotilla.shardkv.group;

import io.flotilla.shardkv.digest.EffectChain;
import io.flotilla.shardkv.rules.ShardStates;
import io.flotilla.shardkv.rules.state.ShardListener;
import io.flotilla.shardkv.rules.state.ShardState;
import java.util.ArrayList;
import java.util.List;

/**
 * Buffers shard state changes and notifies listeners when the command is complete, so that they
 * never see a partly applied command. On the group's loop.
 */
final class ShardEvents {
  private final List<ShardListener> listeners = new ArrayList<>();
  private final List<Change> pending = new ArrayList<>();

  private record Change(int shard, ShardState before, ShardState after) {}

  /** Adds a permanent listener. */
  void listen(ShardListener listener) {
    listeners.add(listener);
  }

  /** Buffers a change. */
  void changed(int shard, ShardState before, ShardState after) {
    pending.add(new Change(shard, before, after));
  }

  /** Buffers the differences between the states before and after a snapshot. */
  void replaced(ShardStates old, ShardStates states) {
    for (int shard = 0; shard < Math.max(old.bound(), states.bound()); shard++) {
      if (!old.get(shard).standsLike(states.get(shard))) {
        changed(shard, old.get(shard), states.get(shard));
      }
    }
  }

  /** Discards the buffered changes. */
  void forget() {
    pending.clear();
  }

  /** Adds the buffered changes to the hash that replicas compare. */
  void mixInto(EffectChain chain) {
    for (Change change : pending) {
      chain.mix(change.shard());
      chain.mix(change.after().phase().code());
      chain.mix(change.after().fence());
      chain.mix(change.after().epoch());
    }
  }

  void publish() {
    if (pending.isEmpty()) {
      return;
    }
    List<Change> batch = List.copyOf(pending);
    pending.clear();
    for (Change change : batch) {
      for (ShardListener listener : listeners) {
        listener.changed(change.shard(), change.before(), change.after());
      }
    }
  }
}
