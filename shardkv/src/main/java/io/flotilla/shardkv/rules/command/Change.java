package io.flotilla.shardkv.rules.command;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.rules.command.Answer.Kind;
import io.flotilla.shardkv.rules.state.TimeBounds;
import io.flotilla.shardkv.store.row.HeadHint;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A client's change to one key, with its rule. Old logs are replayed, so the rule of a released
 * change stays as it is. Immutable.
 */
public sealed interface Change {
  /** Has the change's effect. {@code ChangeRules} calls it, on every replica alike. */
  Answer apply(ChangeTarget target) throws StoreDamage;

  /** A change that carries the time at which the leader proposed it. */
  sealed interface Timed extends Change {
    TimeBounds now();

    /** The requested lifetime; for a keep-alive or revoke, the lease. */
    RequestedLifetime term();
  }

  /** A change to a lease. Its key only names the lease, and is not written. */
  sealed interface OfLease extends Timed {}

  /**
   * Sets the value.
   *
   * @param hint what the leader has read of the old row, from feature level 6. It changes no result
   */
  record Put(ByteString value, Optional<HeadHint> hint) implements Change {
    public Put(ByteString value) {
      this(value, Optional.empty());
    }

    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      return target.replace(value, hint);
    }
  }

  /** Adds to the end of the value; an absent key counts as empty. */
  record Append(ByteString value) implements Change {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      if (target.isCollection()) {
        return Answer.of(Kind.WRONG_TYPE);
      }
      ByteString old = target.row().map(Row::value).orElse(ByteString.EMPTY);
      if ((long) old.size() + value.size() > KeyLimits.VALUE_BYTES_MAX) {
        return Answer.of(Kind.VALUE_LIMIT);
      }
      // Flat, not a rope: a value grown by a million appends must not have a million pieces.
      byte[] whole = new byte[old.size() + value.size()];
      old.copyTo(whole, 0);
      value.copyTo(whole, old.size());
      return target.write(
          UnsafeByteOperations.unsafeWrap(whole), Lifetime.of(target.row()), Kind.WRITTEN);
    }
  }

  /** Removes the key. */
  record Delete() implements Change {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      return target.delete();
    }
  }

  /** Removes the key if it has the given version. */
  record DeleteIfVersion(long version) implements Change {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      boolean matches = target.row().isPresent() && version == target.version();
      return matches ? target.delete() : new Answer(Kind.NOT_DELETED, target.version());
    }
  }

  /** Adds to a decimal number; an absent key counts as 0. */
  record Increment(long delta) implements Change {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      return target.add(delta, Lifetime.FOREVER);
    }
  }

  /** Sets the value if it equals {@code expected}; empty means that the key must be absent. */
  record CompareAndSet(Optional<ByteString> expected, ByteString value) implements Change {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      boolean matches = expected.equals(target.row().map(Row::value));
      return target.writeIf(matches, value, Kind.SWAPPED, Kind.NOT_SWAPPED);
    }
  }

  /** Sets the value if the key's version is the given one; 0 means the key must be absent. */
  record PutIfVersion(long version, ByteString value) implements Change {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      return target.writeIf(version == target.version(), value, Kind.STORED, Kind.NOT_STORED);
    }
  }

  /** Sets the value and keeps the lifetime, if the key has {@code ifVersion} or that is empty. */
  record Replace(OptionalLong ifVersion, ByteString value) implements Change {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      Lifetime kept = Lifetime.of(target.row()).ofCollection(false);
      if (ifVersion.isEmpty()) {
        return target.write(value, kept, Kind.STORED);
      }
      long version = target.version();
      return ifVersion.getAsLong() == version
          ? target.update(value, kept, Kind.STORED)
          : new Answer(Kind.NOT_STORED, version);
    }
  }

  /** Sets value and lifetime, if the key has {@code ifVersion} or that is empty. */
  record PutWith(TimeBounds now, RequestedLifetime term, OptionalLong ifVersion, ByteString value)
      implements Timed {
    /** A put without a condition. */
    public PutWith(TimeBounds now, RequestedLifetime term, ByteString value) {
      this(now, term, OptionalLong.empty(), value);
    }

    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      return target.writeWith(this, ifVersion, Optional.of(value));
    }
  }

  /** Sets the lifetime of an existing key, if it has {@code ifVersion} or that is empty. */
  record Touch(TimeBounds now, RequestedLifetime term, OptionalLong ifVersion) implements Timed {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      return target.writeWith(this, ifVersion, Optional.empty());
    }
  }

  /** An increment that gives a lifetime to a key that it creates. */
  record IncrementWith(TimeBounds now, RequestedLifetime term, long delta) implements Timed {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      return target.add(delta, target.lifetime(term, now));
    }
  }

  /** Creates a lease. */
  record Grant(TimeBounds now, RequestedLifetime term) implements OfLease {
    @Override
    public Answer apply(ChangeTarget target) {
      return target.grant(this);
    }
  }

  /** Starts the TTL of a lease again. */
  record KeepAlive(TimeBounds now, RequestedLifetime term) implements OfLease {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      return target.keepAlive(this);
    }
  }

  /** Removes a lease and its keys. */
  record Revoke(TimeBounds now, RequestedLifetime term) implements OfLease {
    @Override
    public Answer apply(ChangeTarget target) throws StoreDamage {
      return target.revoke(term.lease());
    }
  }
}
