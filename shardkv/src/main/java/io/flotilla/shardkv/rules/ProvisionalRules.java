package io.flotilla.shardkv.rules;

import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.RequestedLifetime;
import io.flotilla.shardkv.rules.state.ShardTime;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;

/**
 * Corrects the deadlines that came from a clock that was ahead. While the clocks disagree, nobody
 * knows which one is right, so a TTL starts by the later one and its deadline is provisional. If
 * that start later lies in the future, the TTL starts again at once. That is never too early,
 * because the call that gave the TTL is earlier in the log. Pure over states and rows.
 */
final class ProvisionalRules {
  private final ShardStates states;
  private final KeyRules keys;
  private final TransactionRows locks;
  private final LeaseRows leases;
  private final ExpiryIndex index;

  ProvisionalRules(ShardStates states, ShardRows rows, KeyRules keys, TransactionRows locks) {
    this.states = states;
    this.keys = keys;
    this.locks = locks;
    this.leases = new LeaseRows(states, rows);
    this.index = new ExpiryIndex(rows);
  }

  /** Returns the cost in rows, which is below {@code budget} only if the shard is finished. */
  int restart(int shard, TimeBounds now, int budget, boolean marksRewrites) throws StoreDamage {
    ShardTime time = states.time(shard);
    if (!time.hasLateStart(now)) {
      return 0;
    }
    long until = time.latestStart(now);
    List<ExpiryIndex.Due> batch = new ArrayList<>();
    RowCursor cursor = index.startsAfter(states.namespace(shard), until);
    while (batch.size() < budget && cursor.next() && ExpiryIndex.isStart(cursor)) {
      ExpiryIndex.Due late = ExpiryIndex.Due.at(cursor);
      // A prepared transaction relies on the version of its key.
      if (late.lease() == 0 && locks.isLocked(late.key())) {
        until = late.time();
      } else {
        batch.add(late);
      }
    }
    long start = Math.max(time.now(), now.latest());
    int cost = 0;
    for (int i = 0; i < batch.size() && cost < budget; i++) {
      cost += restart(shard, batch.get(i), start, marksRewrites);
    }
    if (cost < budget) {
      states.setTime(shard, states.time(shard).provisionalTo(until));
    }
    return cost;
  }

  /** The new deadline is provisional too, because the clock may still be ahead by less. */
  private int restart(int shard, ExpiryIndex.Due late, long start, boolean marksRewrites)
      throws StoreDamage {
    if (late.lease() != 0) {
      LeaseRows.Held lease = leases.get(shard, late.lease()).orElseThrow(() -> damage(shard));
      leases.renew(
          shard, lease, RequestedLifetime.ofTtl(lease.ttlMillis()).startingAt(start, true));
      return 1;
    }
    Row row =
        keys.get(shard, late.key())
            .filter(found -> found.lifetime().isProvisional())
            .orElseThrow(() -> damage(shard));
    Lifetime lifetime =
        RequestedLifetime.ofTtl(row.lifetime().provisionalTtl()).startingAt(start, true);
    keys.rewrite(shard, late.key(), row, lifetime, marksRewrites);
    return 1 + row.value().size() / Limits.REAP_BYTES_PER_ROW;
  }

  private StoreDamage damage(int shard) {
    return new StoreDamage(
        states.namespace(shard).toString(), "the expiry index names no provisional deadline");
  }
}
