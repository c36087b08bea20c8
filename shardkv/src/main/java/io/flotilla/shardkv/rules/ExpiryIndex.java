package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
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
 *   T time version    a key that is due then
 *   T time -lease     nothing; the lease is due then
 * </pre>
 */
public final class ExpiryIndex {
  private static final byte BY_LEASE = 'L';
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
    /** The entry at a cursor from {@link #from}. */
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
    return row.lifetime().lease() == 0 ? dueBy(tally, row.lifetime().expiresAt()) : tally;
  }

  void remove(Namespace namespace, RowHead row) {
    if (row.lifetime().isLimited()) {
      rows.remove(namespace, RowKind.EXPIRY, entry(row));
    }
  }

  /** Has a lease checked at {@code time}. Returns the tally with the next deadline. */
  ShardState.Tally addLease(Namespace namespace, ShardState.Tally tally, long lease, long time) {
    rows.put(namespace, RowKind.EXPIRY, entry(BY_TIME, time, -lease), Row.of(ByteString.EMPTY, 0));
    return dueBy(tally, time);
  }

  void removeLease(Namespace namespace, long lease, long time) {
    rows.remove(namespace, RowKind.EXPIRY, entry(BY_TIME, time, -lease));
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
