package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.shardkv.rules.Answer.Kind;
import io.flotilla.shardkv.rules.LeaseRows.Held;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;

/**
 * Applies a client's action on a lifetime or a lease. It first advances the shard's time, and
 * removes the key and the lease if they are due. Pure over states and rows.
 */
final class TimedRules {
  private final ShardStates states;
  private final KeyRules keys;
  private final ChangeRules changes;
  private final ReapRules reaping;
  private final LeaseRows leases;

  TimedRules(ShardStates states, ShardRows rows, KeyRules keys, ReapRules reaping) {
    this.states = states;
    this.keys = keys;
    this.changes = new ChangeRules(keys);
    this.reaping = reaping;
    this.leases = new LeaseRows(states, rows);
  }

  KvResult apply(int shard, ByteString key, Change.Timed timed) throws StoreDamage {
    TimedAction action = timed.action();
    reaping.advance(shard, timed.now().earliest());
    boolean isClear =
        (!action.writesKey() || reaping.reapKey(shard, key))
            && reaping.reapLease(shard, action.term().lease());
    // For dated commands, a lease that a lock holds back is alive. Others wait until it has ended.
    return (!isClear && !reaping.isDated()) || isBusy(shard, action)
        ? new KvResult.Refused(KvResult.Reason.BUSY)
        : new KvResult.Answered(execute(shard, key, timed));
  }

  /** Whether the action must be tried again later. Leases leave half of their table to sessions. */
  private boolean isBusy(int shard, TimedAction action) throws StoreDamage {
    return switch (action.kind()) {
      case GRANT -> states.sessionRows() >= Limits.SESSION_ROWS_MAX / 2;
      case REVOKE -> reaping.hasLockedKey(shard, action.term().lease());
      case PUT, TOUCH, INCREMENT, KEEP_ALIVE -> false;
    };
  }

  private Answer execute(int shard, ByteString key, Change.Timed timed) throws StoreDamage {
    TimedAction action = timed.action();

    // SAFETY lifetimes-start-late: a leader that is behind, or unsure, would shorten them
    long start = Math.max(states.time(shard).now(), timed.now().latest());
    Optional<Held> lease = leaseOf(shard, action.term());
    if (action.term().lease() != 0 && lease.isEmpty()) {
      return Answer.of(Kind.NO_LEASE);
    }
    Lifetime lifetime = action.term().startingAt(start);
    return switch (action.kind()) {
      case PUT, TOUCH -> write(shard, key, action, lifetime, lease);
      case INCREMENT -> changes.count(shard, key, action.delta(), lifetime);
      case GRANT -> grant(shard, key, action.term().ttlMillis(), start);
      case KEEP_ALIVE -> keepAlive(shard, lease.orElseThrow(), start);
      case REVOKE -> {
        reaping.endLease(shard, lifetime.lease());
        yield new Answer(Kind.STORED, lifetime.lease());
      }
    };
  }

  /** Rights are checked on the lease's key, so an id alone must not reach a lease. */
  private Optional<Held> leaseOf(int shard, TimedAction.Term term) throws StoreDamage {
    return term.lease() == 0
        ? Optional.empty()
        : leases.get(shard, term.lease()).filter(lease -> lease.key().equals(term.leaseKey()));
  }

  private Answer write(
      int shard, ByteString key, TimedAction action, Lifetime lifetime, Optional<Held> lease)
      throws StoreDamage {
    Optional<Row> row = keys.get(shard, key);
    long version = row.map(Row::counter).orElse(0L);
    boolean isTouch = action.kind() == TimedAction.Kind.TOUCH;
    // SAFETY timed-writes-check-their-condition: two owners would take one lock
    if (action.ifVersion().orElse(version) != version || (isTouch && row.isEmpty())) {
      return new Answer(Kind.NOT_STORED, version);
    }
    long holder = Lifetime.of(row).lease();
    if (lease.isPresent() && holder != lease.get().id()) {
      if (holder != 0) {
        return Answer.of(Kind.OTHER_LEASE);
      }
      if (lease.get().keys() + reaping.lockedPuts(shard, lease.get().id())
          >= ExpiryLimits.LEASE_KEYS_MAX) {
        return Answer.of(Kind.LEASE_FULL);
      }
    }
    if (lifetime.expiresAt() != 0 && lifetime.expiresAt() <= states.time(shard).now()) {
      if (row.isPresent()) {
        keys.expire(shard, key, row.get());
      }
      return Answer.of(Kind.STORED);
    }
    ByteString value = isTouch ? row.orElseThrow().value() : action.value();
    return new Answer(Kind.STORED, keys.put(shard, key, row, value, lifetime));
  }

  private Answer grant(int shard, ByteString key, long ttlMillis, long start) {
    states.setTime(shard, states.time(shard).withNewLease());
    long id = states.time(shard).lastLease();
    leases.add(shard, new Held(id, start + ttlMillis, ttlMillis, 0, key));
    return new Answer(Kind.STORED, id);
  }

  private Answer keepAlive(int shard, Held lease, long start) {
    leases.renew(shard, lease, start + lease.ttlMillis());
    return new Answer(Kind.STORED, lease.id());
  }
}
