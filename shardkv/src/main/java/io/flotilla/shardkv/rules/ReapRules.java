package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.KvCommand;
import io.flotilla.shardkv.rules.command.KvResult;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.command.Outage;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.ShardTime;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Removes keys and leases that are due by their shard's time. A key exists until this removes its
 * row, so no reader compares times and all replicas agree. A key that a transaction has locked
 * stays until the lock is gone, and so does its whole lease. Pure over states and rows.
 */
final class ReapRules {

  private final ShardStates states;
  private final ShardRows rows;
  private final KeyRules keys;
  private final TransactionRows locks;
  private final LeaseRows leases;
  private final ExpiryIndex index;
  private final ProvisionalRules provisional;

  /** The command that is being applied, if it is dated. */
  private Optional<KvCommand.Dated> date = Optional.empty();

  ReapRules(ShardStates states, ShardRows rows, KeyRules keys, TransactionRows locks) {
    this.states = states;
    this.rows = rows;
    this.keys = keys;
    this.locks = locks;
    this.leases = new LeaseRows(states, rows);
    this.index = new ExpiryIndex(rows);
    this.provisional = new ProvisionalRules(states, rows, keys, locks);
  }

  /** Called before each command. */
  void begin(Optional<KvCommand.Dated> command) {
    date = command;
  }

  /** Whether the command is {@link KvCommand.Dated}. Other commands keep their older effect. */
  boolean isDated() {
    return date.isPresent();
  }

  /** Whether the TTLs that the command starts get provisional deadlines. */
  boolean isDisputed() {
    return date.isPresent() && date.get().isDisputed();
  }

  /**
   * Removes a key that is due by the time of a dated command, before the command looks at it.
   *
   * @return false if the command lacks the time that this takes
   */
  boolean clear(int shard, ByteString key) throws StoreDamage {
    if (date.isEmpty()
        || !states.time(shard).hasDeadlines()
        || !RowHead.lifetimeOf(keys.head(shard, key)).isLimited()) {
      return true;
    }
    // SAFETY lifetimes-need-the-time: the leader may not have applied this lifetime yet
    if (!date.get().now().isKnown()) {
      return false;
    }
    advance(shard, date.get().now().earliest());
    reapKey(shard, key);
    return true;
  }

  /** The same for the keys of a range. It reads only the rows that are due. */
  boolean clear(int shard, List<KeyHead> found) throws StoreDamage {
    for (KeyHead each : found) {
      Lifetime lifetime = each.head().lifetime();
      if (date.isPresent() && lifetime.isLimited()) {
        if (!date.get().now().isKnown()) {
          return false;
        }
        advance(shard, date.get().now().earliest());
        if (isDue(shard, lifetime)) {
          reapKey(shard, each.key());
        }
      }
    }
    return true;
  }

  KvResult apply(KvCommand.Reap reap) throws StoreDamage {
    int left = reap.rowsMax();
    int finished = 0;
    for (int shard : reap.shards()) {
      if (advance(shard, reap.now())) {
        left -= reapShard(shard, left);
        TimeBounds clocks = date.map(KvCommand.Dated::now).orElse(TimeBounds.UNKNOWN);
        left -= provisional.restart(shard, clocks, left, reap.marksRewrites());
      }
      if (left <= 0) {
        break;
      }
      finished++;
      left -= Limits.REAP_CURSOR_ROWS;
    }
    return new KvResult.Reaped(finished);
  }

  KvResult apply(KvCommand.ReapKey reap) throws StoreDamage {
    return new KvResult.Reaped(
        advance(reap.shard(), reap.now()) && reapKey(reap.shard(), reap.key()) ? 1 : 0);
  }

  /** Advances the time of a shard; false if the shard is not served here. */
  boolean advance(int shard, long now) {
    // SAFETY reap-only-served-shards: a frozen shard and its copy must stay equal
    if (!states.get(shard).phase().serves()) {
      return false;
    }
    ShardTime time = states.time(shard);
    // Going back brings no key back: each that was seen to end has lost its row.
    boolean isAhead = date.isPresent() && time.isFarAheadOf(date.get().now());
    states.setTime(shard, isAhead ? time.setTo(now) : time.advancedTo(now));
    return true;
  }

  /** Removes a key if it is due; false if a lock prevents that. */
  boolean reapKey(int shard, ByteString key) throws StoreDamage {
    Optional<RowHead> row = keys.head(shard, key);
    Lifetime lifetime = RowHead.lifetimeOf(row);
    if (lifetime.lease() != 0) {
      return reapLease(shard, lifetime.lease());
    }
    // SAFETY due-at-apply: the key may have been written since the leader saw it
    if (!isDue(shard, lifetime)) {
      return true;
    }
    if (locks.isLocked(key)) {
      return false;
    }
    keys.expire(shard, key, row.orElseThrow());
    return true;
  }

  /** Removes a lease with its keys if it is due; false if a lock prevents that. */
  boolean reapLease(int shard, long lease) throws StoreDamage {
    if (!isDue(shard, new Lifetime(0, lease))) {
      return true;
    }
    // SAFETY outages-end-no-lease: its owner could not renew it
    if (prolongAfterOutage(shard, lease)) {
      return true;
    }
    // SAFETY locked-leases-stay: a prepared transaction relies on its compares
    if (hasLockedKey(shard, lease)) {
      return false;
    }
    endLease(shard, lease);
    return true;
  }

  /** Moves the deadline of a due lease to the end of its grace; false if that is over. */
  private boolean prolongAfterOutage(int shard, long id) throws StoreDamage {
    Optional<LeaseRows.Held> lease = leases.get(shard, id);
    if (date.isEmpty() || lease.isEmpty()) {
      return false;
    }
    long until = 0;
    for (Outage outage : date.get().outages()) {
      until = Math.max(until, outage.graceUntil(lease.get().ttlMillis()));
    }
    if (until <= states.time(shard).now()) {
      return false;
    }
    leases.renew(
        shard, lease.get(), new Lifetime(until, 0, isDisputed() ? lease.get().ttlMillis() : 0));
    return true;
  }

  /** How many keys may join a lease when their locks are resolved. */
  int lockedPuts(int shard, long lease) {
    return locks.index().putsUnder(shard, lease);
  }

  boolean hasLockedKey(int shard, long lease) throws StoreDamage {
    // SAFETY locked-puts-keep-their-lease: a key that joined a removed lease would not be reaped
    if (lockedPuts(shard, lease) > 0) {
      return true;
    }
    return !locks.index().isEmpty()
        && ExpiryIndex.keysOf(rows, states.namespace(shard), lease).stream()
            .anyMatch(locks::isLocked);
  }

  /** Removes a lease and all its keys in one step. */
  void endLease(int shard, long lease) throws StoreDamage {
    leases.get(shard, lease).ifPresent(held -> leases.remove(shard, held));
    for (ByteString key : ExpiryIndex.keysOf(rows, states.namespace(shard), lease)) {
      expireIndexed(shard, key);
    }
  }

  /** Returns the cost in rows, which is below {@code budget} only if the shard is finished. */
  private int reapShard(int shard, int budget) throws StoreDamage {
    ShardTime time = states.time(shard);
    List<ExpiryIndex.Due> batch = new ArrayList<>();
    long nextDue = ShardTime.NEVER;
    RowCursor cursor = ExpiryIndex.from(rows, states.namespace(shard), time.nextDue());
    while (cursor.next()) {
      ExpiryIndex.Due due = ExpiryIndex.Due.at(cursor);
      if (due.time() > time.now() || batch.size() >= budget) {
        nextDue = Math.min(nextDue, due.time());
        break;
      }
      // SAFETY locked-keys-stay: a prepared transaction relies on its compares
      if (isHeld(shard, due.key(), due.lease())) {
        nextDue = Math.min(nextDue, due.time());
      } else {
        batch.add(due);
      }
    }
    // From here on, a lease that is prolonged lowers the next deadline by itself.
    states.setTime(shard, time.dueAt(nextDue));
    int cost = 0;
    for (ExpiryIndex.Due due : batch) {
      if (cost < budget) {
        cost += remove(shard, due);
      } else {
        states.setTime(shard, states.time(shard).dueBy(due.time()));
      }
    }
    return cost;
  }

  /** Whether a lock keeps a key from ending, or its lease if {@code lease} is not 0. */
  boolean isHeld(int shard, ByteString key, long lease) throws StoreDamage {
    return lease == 0 ? locks.isLocked(key) : hasLockedKey(shard, lease);
  }

  /** Returns the cost in rows. */
  private int remove(int shard, ExpiryIndex.Due due) throws StoreDamage {
    ShardState.Tally before = states.get(shard).tally();
    if (due.lease() == 0) {
      expireIndexed(shard, due.key());
    } else {
      index.removeLease(states.namespace(shard), due.lease(), Lifetime.until(due.time()));
      reapLease(shard, due.lease());
    }
    ShardState.Tally after = states.get(shard).tally();
    long removed =
        before.rows() - after.rows() + (before.bytes() - after.bytes()) / Limits.REAP_BYTES_PER_ROW;
    return (int) removed + (due.lease() == 0 ? 0 : Limits.REAP_CURSOR_ROWS);
  }

  private void expireIndexed(int shard, ByteString key) throws StoreDamage {
    Optional<RowHead> row = keys.head(shard, key);
    if (row.isEmpty() || !row.get().lifetime().isLimited()) {
      throw new StoreDamage(
          states.namespace(shard).toString(), "the expiry index names a key without a lifetime");
    }
    keys.expire(shard, key, row.orElseThrow());
  }

  private boolean isDue(int shard, Lifetime lifetime) throws StoreDamage {
    return lifetime.isLimited()
        && LeaseRows.deadline(rows, states.namespace(shard), lifetime) <= states.time(shard).now();
  }
}
