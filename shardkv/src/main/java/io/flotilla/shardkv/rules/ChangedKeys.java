package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.rules.state.ShardState.Changes;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowCursor;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The change log of an exporting shard. Each change is a row keyed by its modification counter, so
 * the log is checkpointed and dropped with the shard. It has no gaps above the trim point, so a
 * destination can resume from any counter that it has reached. Bounded; pure over rows.
 */
final class ChangedKeys {
  /** The overhead of a change, in addition to its key. */
  static final int CHANGE_BYTES = 48;

  private final ShardRows rows;
  private final long bytesMax;

  ChangedKeys(ShardRows rows, long bytesMax) {
    this.rows = rows;
    this.bytesMax = bytesMax;
  }

  /** Records that {@code key} has changed. An overflow makes the move fail. */
  ShardState record(int shard, ShardState state, ByteString key) {
    ShardState.Transit transit = state.transit();
    if (state.phase() != Phase.EXPORTING || transit.isStuck()) {
      return state;
    }
    long bytes = transit.changes().bytes() + cost(key);
    if (bytes > bytesMax) {
      return state.with(transit.stuck("writes outran the copy"));
    }
    long counter = state.tally().counter();
    rows.put(state.namespace(shard), RowKind.CHANGE, key(counter), Row.of(key, counter));
    return state.with(transit.with(new Changes(transit.changes().trimmed(), bytes)));
  }

  /** Removes the changes that the destination already has. */
  ShardState trim(int shard, ShardState state, long upTo) throws StoreDamage {
    Changes changes = state.transit().changes();
    long to = Math.min(upTo, state.tally().counter());
    if (to <= changes.trimmed()) {
      return state;
    }
    long freed = remove(state.namespace(shard), changes.trimmed(), to);
    return state.with(state.transit().with(new Changes(to, changes.bytes() - freed)));
  }

  /** Removes all changes. */
  void clear(int shard, ShardState state) throws StoreDamage {
    remove(state.namespace(shard), state.transit().changes().trimmed(), Long.MAX_VALUE);
  }

  /** The changes above {@code counter}, oldest first: values are keys. */
  RowCursor after(Namespace namespace, long counter) {
    return rows.scan(namespace, RowKind.CHANGE, key(counter + 1));
  }

  private long remove(Namespace namespace, long after, long upTo) throws StoreDamage {
    List<ByteString> over = new ArrayList<>();
    long freed = 0;
    RowCursor cursor = after(namespace, after);
    while (cursor.next() && cursor.row().counter() <= upTo) {
      over.add(cursor.key());
      freed += cost(cursor.row().value());
    }
    over.forEach(key -> rows.remove(namespace, RowKind.CHANGE, key));
    return freed;
  }

  static long cost(ByteString key) {
    return (long) CHANGE_BYTES + key.size();
  }

  private static ByteString key(long counter) {
    byte[] bytes = new byte[Long.BYTES];
    ByteBuffer.wrap(bytes).putLong(counter);
    return UnsafeByteOperations.unsafeWrap(bytes);
  }
}
