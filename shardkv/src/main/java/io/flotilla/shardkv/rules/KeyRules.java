package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.shard.PageKey;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.HeadHint;
import io.flotilla.shardkv.store.row.KeyHead;
import io.flotilla.shardkv.store.row.KeyRange;
import io.flotilla.shardkv.store.row.Lifetime;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowHead;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;

/**
 * The only way to read, write or remove a client's key in a served shard. It keeps the shard's
 * tally, the expiry index and the change log of an export in step with the rows. Callers check
 * ownership and limits. Pure over states and rows.
 */
final class KeyRules {
  private final ShardStates states;
  private final ShardRows rows;
  private final ChangedKeys changed;
  private final KeyListener listener;
  private final ExpiryIndex index;
  private final LeaseRows leases;

  KeyRules(ShardStates states, ShardRows rows, ChangedKeys changed, KeyListener listener) {
    this.states = states;
    this.rows = rows;
    this.changed = changed;
    this.listener = listener;
    this.index = new ExpiryIndex(rows);
    this.leases = new LeaseRows(states, rows);
  }

  /** The row of a key; empty if the key is absent. */
  Optional<Row> get(int shard, ByteString key) throws StoreDamage {
    return rows.get(states.get(shard).namespace(shard), RowKind.DATA, key)
        .filter(row -> !row.isTombstone());
  }

  /** The first {@code max} keys of a range. */
  List<KeyHead> first(int shard, KeyRange range, int max) throws StoreDamage {
    return rows.heads(states.get(shard).namespace(shard), range, max);
  }

  /** The number and the versions of the first {@code max} keys of a range. */
  LongSummaryStatistics versions(int shard, KeyRange range, int max) throws StoreDamage {
    LongSummaryStatistics versions = new LongSummaryStatistics();
    Namespace namespace = states.get(shard).namespace(shard);
    rows.forEachHead(namespace, range, max, each -> versions.accept(each.head().counter()));
    return versions;
  }

  /** Those of the first {@code max} keys of a range that have a deadline or a lease. */
  List<KeyHead> expiring(int shard, KeyRange range, int max) throws StoreDamage {
    List<KeyHead> found = new ArrayList<>();
    rows.forEachHead(
        states.get(shard).namespace(shard),
        range,
        max,
        each -> {
          if (each.head().lifetime().isLimited()) {
            found.add(each);
          }
        });
    return found;
  }

  /**
   * Writes a key and returns its new version.
   *
   * @param before the current result of {@link #head}
   */
  long put(int shard, ByteString key, Optional<RowHead> before, ByteString value, Lifetime lifetime)
      throws StoreDamage {
    if (lifetime.isCollection() && before.isPresent() && isHead(key, before.get().lifetime())) {
      long id = CollectionRows.idOf(get(shard, key).orElseThrow().value());
      if (id != 0 && id != CollectionRows.idOf(value)) {
        listener.collectionEnded(shard, key);
      }
    }
    // A write may keep the lifetime of a rewritten row, and must not look as old as that.
    return replace(shard, key, before, value, lifetime.writtenAt(0));
  }

  /** Writes a key without reading its old value, and returns its new version. */
  long put(int shard, ByteString key, ByteString value, Lifetime lifetime) throws StoreDamage {
    return replace(shard, key, head(shard, key), value, lifetime.writtenAt(0));
  }

  /** The same without a lifetime, and with what the leader has read of the old row. */
  long put(int shard, ByteString key, ByteString value, Optional<HeadHint> hint)
      throws StoreDamage {
    Optional<RowHead> before =
        hint.isPresent()
            ? rows.head(states.get(shard).namespace(shard), key, hint.get())
            : head(shard, key);
    return replace(shard, key, before, value, Lifetime.FOREVER);
  }

  /**
   * Gives a key another deadline although nobody has asked for it. The key gets a new version,
   * because moves, feeds and backups learn of deadlines by versions.
   *
   * @param isMarked whether the row remembers its written version, as from feature level 6
   */
  void rewrite(int shard, ByteString key, Row row, Lifetime deadline, boolean isMarked)
      throws StoreDamage {
    long written = isMarked ? row.head().writtenVersion() : 0;
    Lifetime lifetime = deadline.writtenAt(written).ofCollection(row.lifetime().isCollection());
    replace(shard, key, Optional.of(row.head()), row.value(), lifetime);
  }

  /** The head of a key's row; empty if the key is absent. */
  Optional<RowHead> head(int shard, ByteString key) throws StoreDamage {
    return rows.head(states.get(shard).namespace(shard), key);
  }

  private long replace(
      int shard, ByteString key, Optional<RowHead> before, ByteString value, Lifetime lifetime)
      throws StoreDamage {
    ShardState state = states.get(shard);
    ShardState.Tally tally =
        before.isPresent()
            ? state.tally().changed(states.era(), key, 0, value.size() - before.get().valueBytes())
            : state.tally().changed(states.era(), key, 1, key.size() + value.size());
    Row row = Row.of(value, tally.counter(), lifetime);
    Namespace namespace = state.namespace(shard);
    if (before.isPresent()) {
      showPrevious(shard, key, before.get());
      rows.overwrite(namespace, key, row);
      unlink(namespace, before.get());
      if (isHead(key, before.get().lifetime()) && !lifetime.isCollection()) {
        listener.collectionEnded(shard, key);
      }
    } else {
      rows.put(namespace, RowKind.DATA, key, row);
    }
    leases.count(shard, lifetime, 1);
    commit(shard, key, state.with(index.add(namespace, tally, key, row)));
    listener.changed(
        shard,
        key,
        tally.counter(),
        before.isPresent() ? before.get().counter() : 0,
        Optional.of(row),
        false);
    return tally.counter();
  }

  /** Removes a key whose current row is {@code before}. */
  void remove(int shard, ByteString key, Row before) throws StoreDamage {
    drop(shard, key, before.head(), false);
  }

  /** Removes a key if it exists, without reading its value. */
  void remove(int shard, ByteString key) throws StoreDamage {
    Optional<RowHead> before = head(shard, key);
    if (before.isPresent()) {
      drop(shard, key, before.get(), false);
    }
  }

  /** Removes a key that {@link #first} has just found. */
  void remove(int shard, KeyHead found) throws StoreDamage {
    drop(shard, found.key(), found.head(), false);
  }

  /** Removes a key whose lifetime has ended. */
  void expire(int shard, ByteString key, RowHead before) throws StoreDamage {
    drop(shard, key, before, true);
  }

  private void drop(int shard, ByteString key, RowHead before, boolean isExpired)
      throws StoreDamage {
    ShardState state = states.get(shard);
    ShardState.Tally tally =
        state.tally().changed(states.era(), key, -1, -((long) key.size() + before.valueBytes()));
    showPrevious(shard, key, before);
    rows.remove(state.namespace(shard), RowKind.DATA, key);
    unlink(state.namespace(shard), before);
    commit(shard, key, state.with(tally));
    listener.changed(shard, key, tally.counter(), before.counter(), Optional.empty(), isExpired);
    if (isHead(key, before.lifetime())) {
      listener.collectionEnded(shard, key);
    }
  }

  /** A collection has no value: its head is an encoding that only the Redis port can read. */
  private void showPrevious(int shard, ByteString key, RowHead before) throws StoreDamage {
    if (!before.lifetime().isCollection() && listener.wantsPrevious(key, before.valueBytes())) {
      get(shard, key).map(Row::value).ifPresent(listener::previous);
    }
  }

  private static boolean isHead(ByteString key, Lifetime lifetime) {
    return lifetime.isCollection() && !PageKey.is(key);
  }

  private void unlink(Namespace namespace, RowHead old) throws StoreDamage {
    // SAFETY old-lifetime-is-forgotten: it would end the key's next value
    index.remove(namespace, old);
    leases.count(namespace.shard(), old.lifetime(), -1);
  }

  private void commit(int shard, ByteString key, ShardState after) {
    // SAFETY plain-changes-are-copied: a shard that is being exported must remember the key
    states.set(shard, changed.record(shard, after, key));
  }
}
