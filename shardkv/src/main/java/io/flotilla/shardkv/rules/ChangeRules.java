package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.rules.Answer.Kind;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Applies a change to its key's row. Limits are checked here, identically on every replica, and a
 * violation is recorded like any other answer. Pure over rows.
 */
final class ChangeRules {
  private final KeyRules keys;

  ChangeRules(KeyRules keys) {
    this.keys = keys;
  }

  Answer apply(int shard, ByteString key, Change change) throws StoreDamage {
    if (key.isEmpty() || key.size() > KeyLimits.KEY_BYTES_MAX) {
      return Answer.of(Kind.KEY_LIMIT);
    }
    if (change instanceof Change.Put put) {
      return put.value().size() > KeyLimits.VALUE_BYTES_MAX
          ? Answer.of(Kind.VALUE_LIMIT)
          : new Answer(Kind.WRITTEN, keys.put(shard, key, put.value()));
    }
    Optional<Row> row = keys.get(shard, key);
    Place place = new Place(shard, key, row);
    if (change instanceof Change.Append append) {
      return append(place, append.value());
    } else if (change instanceof Change.Delete) {
      return delete(place);
    } else if (change instanceof Change.DeleteIfVersion delete) {
      boolean matches = row.isPresent() && delete.version() == place.version();
      return matches ? delete(place) : new Answer(Kind.NOT_DELETED, place.version());
    } else if (change instanceof Change.Increment increment) {
      return increment(place, increment.delta(), Lifetime.of(row));
    } else if (change instanceof Change.CompareAndSet cas) {
      boolean matches = cas.expected().equals(row.map(Row::value));
      return conditional(place, matches, cas.value(), Kind.SWAPPED, Kind.NOT_SWAPPED);
    } else if (change instanceof Change.PutIfVersion put) {
      boolean matches = put.version() == place.version();
      return conditional(place, matches, put.value(), Kind.STORED, Kind.NOT_STORED);
    }
    throw new AssertionError("no rule for " + change.getClass());
  }

  /** Increments a key. A key that this creates gets {@code ifNew}. */
  Answer count(int shard, ByteString key, long delta, Lifetime ifNew) throws StoreDamage {
    Optional<Row> row = keys.get(shard, key);
    return increment(new Place(shard, key, row), delta, row.map(Row::lifetime).orElse(ifNew));
  }

  /** A key and its row before the change. */
  private record Place(int shard, ByteString key, Optional<Row> row) {
    long version() {
      return row.isPresent() ? row.get().counter() : 0;
    }
  }

  private Answer append(Place place, ByteString suffix) throws StoreDamage {
    ByteString old = place.row.isPresent() ? place.row.get().value() : ByteString.EMPTY;
    if ((long) old.size() + suffix.size() > KeyLimits.VALUE_BYTES_MAX) {
      return Answer.of(Kind.VALUE_LIMIT);
    }
    // Flat, not a rope: a value grown by a million appends must not be a tree of a million pieces.
    byte[] whole = new byte[old.size() + suffix.size()];
    old.copyTo(whole, 0);
    suffix.copyTo(whole, old.size());
    return write(
        place, UnsafeByteOperations.unsafeWrap(whole), Lifetime.of(place.row), Kind.WRITTEN);
  }

  private Answer increment(Place place, long delta, Lifetime lifetime) throws StoreDamage {
    OptionalLong old =
        place.row.isPresent() ? DecimalValue.parse(place.row.get().value()) : OptionalLong.of(0);
    if (old.isEmpty()) {
      return Answer.of(Kind.NOT_A_NUMBER);
    }
    long sum = old.getAsLong() + delta;
    if ((sum < old.getAsLong()) != (delta < 0)) {
      return Answer.of(Kind.OVERFLOW);
    }
    keys.put(place.shard, place.key, place.row, DecimalValue.of(sum), lifetime);
    return new Answer(Kind.INCREMENTED, sum);
  }

  private Answer conditional(
      Place place, boolean matches, ByteString value, Kind taken, Kind refused) throws StoreDamage {
    if (value.size() > KeyLimits.VALUE_BYTES_MAX) {
      return Answer.of(Kind.VALUE_LIMIT);
    }
    return matches
        ? write(place, value, Lifetime.FOREVER, taken)
        : new Answer(refused, place.version());
  }

  private Answer write(Place place, ByteString value, Lifetime lifetime, Kind kind)
      throws StoreDamage {
    if (value.size() > KeyLimits.VALUE_BYTES_MAX) {
      return Answer.of(Kind.VALUE_LIMIT);
    }
    return new Answer(kind, keys.put(place.shard, place.key, place.row, value, lifetime));
  }

  private Answer delete(Place place) throws StoreDamage {
    if (place.row.isEmpty()) {
      return Answer.of(Kind.NOT_FOUND);
    }
    keys.remove(place.shard, place.key, place.row.get());
    return Answer.of(Kind.DELETED);
  }
}
