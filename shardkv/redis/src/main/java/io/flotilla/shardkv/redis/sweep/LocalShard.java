package io.flotilla.shardkv.redis.sweep;

import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.group.ScanPage;
import io.flotilla.shardkv.group.ShardReads;
import io.flotilla.shardkv.rules.state.Reservation;
import io.flotilla.shardkv.service.replica.OpenGroup;
import io.flotilla.shardkv.store.PageQuery;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a shard of the local replica without a round, so that a tidy shard wakes no other node. On
 * the loop.
 */
record LocalShard(OpenGroup group, int number) {
  /** A standby and a shard that is being restored get pages before their heads. */
  boolean maySweep() {
    KvMachine machine = group.machine();
    try {
      return mayHavePages() && machine.reservation(number).use() == Reservation.Use.FREE;
    } catch (StoreDamage damage) {
      return false;
    }
  }

  /** Whether the shard is led here, and its tally counts a page or the key of a lock. */
  boolean mayHavePages() {
    KvMachine machine = group.machine();
    return machine.isOpen()
        && group.isLedHere()
        && machine.shard(number).phase().serves()
        && machine.shard(number).tally().lockKeys() != 0;
  }

  /** The result is empty if the shard cannot be swept now. */
  CompletableFuture<Optional<ScanPage>> read(PageQuery query) {
    CompletableFuture<Optional<ScanPage>> result = new CompletableFuture<>();
    ShardReads.PageListener listener =
        new ShardReads.PageListener() {
          @Override
          public void found(ScanPage page) {
            result.complete(page.covered().isEmpty() ? Optional.empty() : Optional.of(page));
          }

          @Override
          public void lost() {
            result.complete(Optional.empty());
          }
        };
    if (!maySweep() || !group.machine().reads().page(List.of(number), query, listener)) {
      listener.lost();
    }
    return result;
  }
}
