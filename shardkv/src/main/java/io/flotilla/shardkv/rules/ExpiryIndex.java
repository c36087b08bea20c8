package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.RowSource;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds rows by deadline, and keys by lease. The index is derived from the lifetimes of rows, so
 * the destination of a move builds its own. Pure over rows.
 *
 * <pre>
 *   L lease version   a key of the lease
 *   S time version    a key whose provisional TTL starts then
 *   S time -lease     nothing; the provisional TTL of the lease starts then
 *   T time version    a key that is due then
 *   T time -lease     nothing; the lease is due then
 * </pre>
 */
public final class ExpiryIndex {
  private static final byte BY_LEASE = 'L';
  private static final byte BY_START = 'S';
  private static final byte BY_TIME = 'T';
  private static final int GROUP_BYTES = 1 + Long.BYTES;

  /** Before every real deadline. */
  static final long AT_ONCE = 1;

  private final ShardRows rows;

  ExpiryIndex(ShardRows rows) {
    this.rows = rows;
  }

  /**
   * An entry by time.
   *
   * @param lease 0 in the entry of a key
   * @param key empty in the entry of a lease
   */
  public record Due(long time, long lease, ByteString key) {
    /** The entry at a cursor from {@link #from} or {@link #startsAfter}. */
    public static Due at(RowCursor cursor) {
      ByteBuffer numbers = cursor.key().substring(1).asReadOnlyByteBuffer();
      return new Due(numbers.getLong(), Math.max(0, -numbers.getLong()), cursor.row().value());
    }
  }

  /**
   * The entries from {@code time} on. A late start skips the removed entries that files still hold.
   */
  public static RowCursor from(RowSource rows, Namespace namespace, long time) {
    return rows.scan(namespace, RowKind.EXPIRY, entry(BY_TIME, time, 0));
  }

  /** The entries of provisional TTLs that start after {@code time}, while {@link #isStart}. */
  RowCursor startsAfter(Namespace namespace, long time) {
    return rows.scan(namespace, RowKind.EXPIRY, entry(BY_START, time + 1, 0));
  }

  static boolean isStart(RowCursor cursor) {
    return cursor.key().byteAt(0) == BY_START;
  }

  /** The keys of a lease. */
  public static List<ByteString> keysOf(RowSource rows, Namespace namespace, long lease)
      throws StoreDamage {
    ByteString prefix = entry(BY_LEASE, lease, 0).substring(0, GROUP_BYTES);
    List<ByteString> keys = new ArrayList<>();
    RowCursor cursor = rows.scan(namespace, RowKind.EXPIRY, prefix);
    while (cursor.next() && cursor.key().startsWith(prefix)) {
      keys.add(cursor.row().value());
    }
    return keys;
  }

  /** Enters a data row if its lifetime is limited. Returns the tally with the next deadline. */
  ShardState.Tally add(Namespace namespace, ShardState.Tally tally, ByteString key, Row row) {
    if (!row.lifetime().isLimited()) {
      return tally;
    }
    rows.put(namespace, RowKind.EXPIRY, entry(row.head()), Row.of(key, 0));
    return row.lifetime().lease() == 0
        ? addDeadline(namespace, tally, row.lifetime(), row.counter(), key)
        : tally;
  }

  void remove(Namespace namespace, RowHead row) {
    if (row.lifetime().isLimited()) {
      rows.remove(namespace, RowKind.EXPIRY, entry(row));
      removeStart(namespace, row.lifetime(), row.counter());
    }
  }

  /** Has a lease checked at its deadline. Returns the tally with the next deadline. */
  ShardState.Tally addLease(
      Namespace namespace, ShardState.Tally tally, long lease, Lifetime lifetime) {
    rows.put(
        namespace,
        RowKind.EXPIRY,
        entry(BY_TIME, lifetime.expiresAt(), -lease),
        Row.of(ByteString.EMPTY, 0));
    return addDeadline(namespace, tally, lifetime, -lease, ByteString.EMPTY);
  }

  void removeLease(Namespace namespace, long lease, Lifetime lifetime) {
    rows.remove(namespace, RowKind.EXPIRY, entry(BY_TIME, lifetime.expiresAt(), -lease));
    removeStart(namespace, lifetime, -lease);
  }

  private ShardState.Tally addDeadline(
      Namespace namespace, ShardState.Tally tally, Lifetime lifetime, long member, ByteString key) {
    ShardState.Tally due = dueBy(tally, lifetime.expiresAt());
    if (!lifetime.isProvisional()) {
      return due;
    }
    long start = lifetime.provisionalStart();
    rows.put(namespace, RowKind.EXPIRY, entry(BY_START, start, member), Row.of(key, 0));
    return due.with(due.time().provisionalTo(Math.max(start, due.time().provisionalUntil())));
  }

  private void removeStart(Namespace namespace, Lifetime lifetime, long member) {
    if (lifetime.isProvisional()) {
      rows.remove(namespace, RowKind.EXPIRY, entry(BY_START, lifetime.provisionalStart(), member));
    }
  }

  private static ShardState.Tally dueBy(ShardState.Tally tally, long time) {
    return time < tally.time().nextDue() ? tally.with(tally.time().dueAt(time)) : tally;
  }

  private static ByteString entry(RowHead row) {
    Lifetime lifetime = row.lifetime();
    return lifetime.lease() == 0
        ? entry(BY_TIME, lifetime.expiresAt(), row.counter())
        : entry(BY_LEASE, lifetime.lease(), row.counter());
  }

  private static ByteString entry(byte order, long group, long member) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(GROUP_BYTES + Long.BYTES)
            .put(order)
            .putLong(group)
            .putLong(member)
            .flip());
  }
}
