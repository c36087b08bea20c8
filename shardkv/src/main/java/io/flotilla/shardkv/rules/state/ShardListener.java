package io.flotilla.shardkv.rules.state;

/** Observes changes to a shard's phase, epoch, fence or move, and jumps of its counter. */
public interface ShardListener {
  /**
   * Called on the group's loop, after a command is fully applied and before it is answered, or
   * after a snapshot is restored. It must not propose a command that is applied within this call.
   */
  void changed(int shard, ShardState before, ShardState after);
}
