package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.rules.command.Limits;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stores leases in the session table, after all sessions. Like a session, a lease changes without a
 * new version, so it must move after the freeze. Pure over states and rows.
 */
public final class LeaseRows {
  private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;

  private final ShardStates states;
  private final ShardRows rows;
  private final ExpiryIndex index;

  LeaseRows(ShardStates states, ShardRows rows) {
    this.states = states;
    this.rows = rows;
    this.index = new ExpiryIndex(rows);
  }

  /**
   * A lease.
   *
   * @param keys how many keys end with it
   * @param key the key that it was granted for
   */
  record Held(long id, Lifetime lifetime, long ttlMillis, int keys, ByteString key) {}

  /** The key of a lease's row. */
  public static ByteString rowKey(long lease) {
    return SessionRows.key(lease | Long.MIN_VALUE);
  }

  /** The lease with this {@link #rowKey}. */
  static long idOf(ByteString rowKey) {
    return rowKey.asReadOnlyByteBuffer().getLong() & Long.MAX_VALUE;
  }

  /** When a row with this lifetime is due unless its lease is kept alive; 0 for never. */
  public static long deadline(ShardRows rows, Namespace namespace, Lifetime lifetime)
      throws StoreDamage {
    if (lifetime.lease() == 0) {
      return lifetime.expiresAt();
    }
    return rows.get(namespace, RowKind.SESSION, rowKey(lifetime.lease()))
        .map(lease -> lease.lifetime().expiresAt())
        .orElse(ExpiryIndex.AT_ONCE);
  }

  /** The TTL that a lease was granted with; 0 if it is gone. */
  public static long ttlMillis(ShardRows rows, Namespace namespace, long lease) throws StoreDamage {
    return rows.get(namespace, RowKind.SESSION, rowKey(lease))
        .map(row -> decode(lease, row).ttlMillis())
        .orElse(0L);
  }

  Optional<Held> get(int shard, long id) throws StoreDamage {
    return rows.get(states.namespace(shard), RowKind.SESSION, rowKey(id))
        .map(row -> decode(id, row));
  }

  /** The {@code max} oldest leases of a shard. */
  List<Held> first(int shard, int max) throws StoreDamage {
    List<Held> found = new ArrayList<>();
    RowCursor cursor = rows.scan(states.namespace(shard), RowKind.SESSION, rowKey(0));
    // The rows that follow the leases have longer keys.
    while (found.size() < max && cursor.next() && cursor.key().size() == Limits.SESSION_KEY_BYTES) {
      found.add(decode(idOf(cursor.key()), cursor.row()));
    }
    return found;
  }

  List<ByteString> keysOf(int shard, Held lease) throws StoreDamage {
    return ExpiryIndex.keysOf(rows, states.namespace(shard), lease.id);
  }

  void add(int shard, Held lease) {
    write(shard, lease);
    ShardState state = states.get(shard);
    states.set(
        shard,
        state.with(
            index.addLease(states.namespace(shard), state.tally(), lease.id, lease.lifetime)));
    states.countSessions(shard, 1);
  }

  void remove(int shard, Held lease) {
    rows.remove(states.namespace(shard), RowKind.SESSION, rowKey(lease.id));
    index.removeLease(states.namespace(shard), lease.id, lease.lifetime);
    states.countSessions(shard, -1);
  }

  void renew(int shard, Held lease, Lifetime lifetime) {
    remove(shard, lease);
    add(shard, new Held(lease.id, lifetime, lease.ttlMillis, lease.keys, lease.key));
  }

  /** Counts a row that joins or leaves its lease, if it has one. */
  void count(int shard, Lifetime lifetime, int more) throws StoreDamage {
    if (lifetime.lease() != 0) {
      get(shard, lifetime.lease())
          .ifPresent(old ->
              write(
                  shard, new Held(old.id, old.lifetime, old.ttlMillis, old.keys + more, old.key)));
    }
  }

  private void write(int shard, Held lease) {
    ByteString head =
        ByteString.copyFrom(
            ByteBuffer.allocate(HEAD_BYTES).putLong(lease.ttlMillis).putInt(lease.keys).flip());
    rows.put(
        states.namespace(shard),
        RowKind.SESSION,
        rowKey(lease.id),
        Row.of(head.concat(lease.key), 0, lease.lifetime));
  }

  private static Held decode(long id, Row row) {
    ByteBuffer head = row.value().asReadOnlyByteBuffer();
    return new Held(
        id, row.lifetime(), head.getLong(), head.getInt(), row.value().substring(HEAD_BYTES));
  }
}
