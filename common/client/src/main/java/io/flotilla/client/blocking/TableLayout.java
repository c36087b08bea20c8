package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.flotilla.base.shard.ExpiryLimits;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.Transaction;
import io.flotilla.client.VersionedValue;
import io.flotilla.client.blocking.TupleEncoding.Tagging;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Expiry;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.Write;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys of a table, and the entries of its rows; see docs/formats/tables.md. Pure. */
final class TableLayout<K, V> {
  /**
   * An entry outlives its row by this time. Equal deadlines are not enough, because keys are
   * removed one by one, and each group goes by its own clocks.
   */
  private static final long GRACE_MILLIS = 60_000;

  private static final ByteString ZERO = ByteString.copyFrom(new byte[] {0});
  private static final ByteString ONE = ByteString.copyFrom(new byte[] {1});
  private static final ByteString OPEN = ByteString.copyFromUtf8("{");
  private static final ByteString PLAIN_OPEN = ByteString.copyFromUtf8("\5{");

  final ByteString prefix;
  final TableKeys keys;
  final KeyspaceLayout<K, V> rows;
  final List<Index<V>> indexes;

  TableLayout(ByteString prefix, Codec<K> keys, Codec<V> values, List<Index<V>> indexes) {
    this.prefix = prefix;
    this.keys = new TableKeys(prefix);
    this.rows = new KeyspaceLayout<>(this.keys.rows(), keys, values);
    this.indexes = List.copyOf(indexes);
    if (this.keys.hasOpenTag()) {
      throw Requests.invalid("the prefix of " + this + " has a '{' that begins no whole {tag}");
    }
    if (indexes.stream().map(Index::name).distinct().count() < indexes.size()) {
      throw Requests.invalid("two indexes of " + this + " have the same name");
    }
  }

  void requireDeclared(Index<V> index) {
    if (!indexes.contains(index)) {
      throw Requests.invalid(index + " is not one of those with which " + this + " was opened");
    }
  }

  boolean declares(TableDefinition.Stored stored) {
    return indexes.stream()
        .anyMatch(each -> each.name().equals(stored.name()) && each.isUnique == stored.isUnique());
  }

  /** Holds the key of a lease, which a write needs and a read of the row does not tell. */
  ByteString leaseNote(ByteString row, long lease) {
    return prefix
        .concat(ByteString.copyFromUtf8("lease/" + lease + "/"))
        .concat(KeySlot.tag(row).orElse(ByteString.EMPTY));
  }

  /** The entries of a range of tuples. */
  Range entries(Index<V> index, Range tuples) {
    requireDeclared(index);
    index.requireOwn(tuples);
    ScanRequest given = tuples.request();
    if (!Stream.of(given.getPrefix(), given.getFrom(), given.getTo())
        .allMatch(TupleEncoding::mayBegin)) {
      throw Requests.invalid(index + " is sorted by tuples, so take the range from its bounds()");
    }
    ScanRequest.Builder escaped =
        given.toBuilder()
            .setUnknownFields(UnknownFieldSet.getDefaultInstance())
            .clearValueBytes()
            .setPrefix(escaped(given.getPrefix()))
            .setFrom(escaped(given.getFrom()))
            .setTo(escaped(given.getTo()))
            .setAfter(escaped(given.getAfter()));
    return new KeyspaceLayout<>(keys.entries(index.name()), Codec.TEXT, Codec.TEXT)
        .range(new Range(escaped.build()));
  }

  /** A put for each row. Of keys with the same bytes, the last counts. */
  List<Write> puts(Map<K, V> values) {
    Map<ByteString, Write> puts = new LinkedHashMap<>();
    values.forEach((key, value) -> {
      ByteString row = rows.key(key);
      puts.put(row, Transaction.put(row, rows.value(value)));
    });
    return List.copyOf(puts.values());
  }

  /** The key of the row's entry, if the index has one. Throws if the row cannot be indexed. */
  Optional<ByteString> entry(Index<V> index, ByteString row, V value) {
    Optional<ByteString> tuple;
    try {
      tuple = index.tupleOf(value).map(Tuple::bytes);
    } catch (RuntimeException failure) {
      String what = "the function of " + index + " fails for " + KeyText.quoted(row);
      throw new FlotillaException(Code.INVALID_ARGUMENT, what + ": " + failure, failure);
    }
    Optional<ByteString> entry = tuple.map(bytes -> entryKey(index, row, bytes));
    if (entry.isPresent() && !KeyLimits.isKey(entry.get())) {
      throw Requests.invalid(
          "the entry of "
              + KeyText.quoted(row)
              + " in "
              + index
              + " has "
              + entry.get().size()
              + " bytes, and a key has at most "
              + KeyLimits.KEY_BYTES_MAX);
    }
    return entry;
  }

  /**
   * The key of a stored row's entry. Throws UNREADABLE if the codec or the function fails, because
   * other code may have written the row, and given it any entry.
   */
  Optional<ByteString> storedEntry(Index<V> index, ByteString row, VersionedValue stored) {
    try {
      return entry(index, row, rows.valueOf(row, stored.valueOf(row)));
    } catch (FlotillaException failure) {
      throw new FlotillaException(Code.UNREADABLE, String.valueOf(failure.getMessage()), failure);
    }
  }

  /** Whether {@code entry} is that of the row, which may be absent. Throws if it is unreadable. */
  boolean fits(Index<V> index, ByteString entry, ByteString row, Optional<VersionedValue> found) {
    return found.isPresent() && storedEntry(index, row, found.get()).equals(Optional.of(entry));
  }

  /** The entry that a unique index has for a whole tuple. */
  ByteString uniqueEntry(Index<V> index, ByteString tuple) {
    return keys.entries(index.name()).concat(escaped(tuple));
  }

  /** How the tuple of an entry begins, or that of a bound of entries. */
  Tagging taggingOf(Index<?> index, ByteString entry) {
    return Tagging.of(entry.substring(keys.entries(index.name()).size()));
  }

  /** The entries whose tuples begin in this way. */
  Range entries(Index<?> index, Tagging tagging) {
    return new KeyspaceLayout<>(keys.entries(index.name()), Codec.TEXT, Codec.TEXT)
        .range(tagging.tuples());
  }

  static boolean mayEnd(Expiry lifetime) {
    return lifetime.hasTtlMs() || lifetime.hasAtMs() || lifetime.hasLease();
  }

  private ByteString entryKey(Index<V> index, ByteString row, ByteString tuple) {
    if (index.isUnique) {
      return uniqueEntry(index, tuple);
    }
    // No part begins with a zero, so a tuple sorts before the longer ones that begin with it.
    ByteString key = TupleEncoding.write(List.of(row.substring(rows.prefix().size())));
    ByteString entry = keys.entries(index.name()).concat(escaped(tuple.concat(ZERO).concat(key)));
    return KeySlot.hasTag(entry)
        ? entry
        : entry.concat(KeySlot.tag(row).orElseGet(() -> TableKeys.tagOfSlot(KeySlot.slot(row))));
  }

  /** Sets the entry of a row that has {@code lifetime}. Throws if it cannot share the lease. */
  Write put(Index<V> index, ByteString entry, ByteString row, Expiry lifetime) {
    ByteString value = (mayEnd(lifetime) ? ONE : ZERO).concat(row.substring(rows.prefix().size()));
    Write.Builder put = Transaction.put(entry, value).toBuilder();
    if (!lifetime.getLease().getKey().isEmpty()) {
      requireSharable(index, entry, row, lifetime);
      put.setExpiry(lifetime);
    } else if (lifetime.hasTtlMs()
        && lifetime.getTtlMs() < ExpiryLimits.TTL_MILLIS_MAX - GRACE_MILLIS) {
      put.setExpiry(Expiry.newBuilder().setTtlMs(lifetime.getTtlMs() + GRACE_MILLIS));
    } else if (lifetime.hasAtMs()
        && lifetime.getAtMs() < ExpiryLimits.TIME_MILLIS_MAX - GRACE_MILLIS) {
      put.setExpiry(Expiry.newBuilder().setAtMs(lifetime.getAtMs() + GRACE_MILLIS));
    }
    return put.build();
  }

  /** Throws if the row has a lease that its entry cannot have. */
  void requireSharable(Index<V> index, ByteString entry, ByteString row, Expiry lifetime) {
    if (lifetime.hasLease() && !KeySlot.tag(entry).equals(KeySlot.tag(row))) {
      throw Requests.invalid(
          KeyText.quoted(row)
              + " cannot have a lease, because its entry in "
              + index
              + " does not have its {tag}");
    }
  }

  /** The row that the value of an entry names. */
  ByteString rowOf(VersionedValue entry) {
    ByteString value = entry.storedBytes();
    return rows.prefix().concat(value.substring(Math.min(1, value.size())));
  }

  /**
   * Whether the row of an entry has a lifetime, so that it can end without a write of the table.
   */
  static boolean mayOutliveRow(VersionedValue entry) {
    return !entry.storedBytes().startsWith(ZERO);
  }

  @Override
  public String toString() {
    return keys.toString();
  }

  /**
   * Removes each opening brace, which would begin the tag, and keeps order and prefixes. A tag that
   * is the tuple's first part stays, because it is meant to select the shard.
   */
  private static ByteString escaped(ByteString tuple) {
    boolean isInTag = tuple.startsWith(OPEN) || tuple.startsWith(PLAIN_OPEN);
    ByteBuffer out = ByteBuffer.allocate(2 * tuple.size());
    for (byte each : tuple.toByteArray()) {
      if (!isInTag && (each == '{' || each == '|')) {
        out.put((byte) '|').put((byte) (each == '{' ? '0' : '1'));
      } else {
        out.put(each);
      }
      isInTag &= each != '}';
    }
    return ByteString.copyFrom(out.flip());
  }
}
