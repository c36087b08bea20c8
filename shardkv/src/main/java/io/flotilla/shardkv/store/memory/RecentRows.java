package io.flotilla.shardkv.store.memory;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Direction;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.Row;
import io.flotilla.shardkv.store.row.RowKey;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.walk.HidingWalk;
import io.flotilla.shardkv.store.walk.LayerWalk;
import io.flotilla.shardkv.store.walk.MergedWalk;
import io.flotilla.shardkv.store.walk.Slot;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The rows of a store that are in memory, over those in files:
 *
 * <pre>
 *   active   every put goes here
 *   frozen   what the checkpoint being written adds; empty otherwise
 *   recent   what the last one added, and what was read from files since
 *   older    what recent was before that
 * </pre>
 *
 * <p>The last two only cache the files, and are dropped when memory is needed. On the group's loop;
 * see {@link RowTable} for what the file loop may do with the frozen overlay.
 */
public final class RecentRows implements TableMemory.Holder {
  private final TableMemory memory;
  private Overlay active;
  private Overlay frozen;
  private Overlay recent;
  private Overlay older;
  private long heldBytes;
  private long frozenBytes;
  private long spareBytes;

  public RecentRows(TableMemory memory) {
    this.memory = memory;
    this.active = new Overlay(memory);
    this.frozen = new Overlay(memory);
    this.recent = new Overlay(memory);
    this.older = new Overlay(memory);
  }

  /** The in-memory entry for a key. The files must be read only if it is unknown. */
  public Slot get(Namespace namespace, RowKind kind, ByteString key) {
    Slot slot = active.get(namespace, kind, key);
    if (!slot.isKnown()) {
      slot = frozen.get(namespace, kind, key);
    }
    if (!slot.isKnown()) {
      slot = recent.get(namespace, kind, key);
    }
    if (!slot.isKnown()) {
      slot = older.get(namespace, kind, key);
      if (slot.isKnown()) {
        remember(namespace, kind, key, slot.row());
      }
    }
    return slot;
  }

  /** Those of {@code rows} for which {@link #get} would find nothing. */
  public List<RowKey> unknown(List<RowKey> rows) {
    return older.unknown(recent.unknown(frozen.unknown(active.unknown(rows))));
  }

  public void put(Namespace namespace, RowKind kind, ByteString key, Slot slot) {
    active.put(namespace, kind, key, slot);
    account();
  }

  public void drop(Namespace namespace) {
    active.drop(namespace);
    account();
  }

  /** Caches a lookup in the newest checkpoint. */
  public void remember(Namespace namespace, RowKind kind, ByteString key, Optional<Row> row) {
    recent.put(namespace, kind, key, row.map(Slot::of).orElse(Slot.REMOVED));
    account();
  }

  /** Freezes the changes since the last checkpoint, for writing. */
  public Overlay freeze() {
    frozen = active;
    active = frozen.next();
    account();
    return frozen;
  }

  /** The frozen rows are durable and become cache. */
  public void written() {
    older.free();
    older = recent;
    recent = frozen;
    frozen = new Overlay(memory);
    account();
  }

  /** The checkpoint failed, so the frozen rows are still the only copy. */
  public void notWritten() {
    // SAFETY failed-checkpoint-loses-nothing: rows were written while it ran
    frozen.absorb(active);
    active = frozen;
    frozen = new Overlay(memory);
    account();
  }

  /** Drops all rows. */
  public void clear() {
    active.free();
    active = new Overlay(memory);
    // The file loop may still be reading the frozen rows, so leave them to the collector.
    frozen = new Overlay(memory);
    dropSpare();
    account();
  }

  @Override
  public void dropSpare() {
    recent.free();
    recent = new Overlay(memory);
    older.free();
    older = new Overlay(memory);
    spareBytes = 0;
  }

  /** Whether memory hides the whole namespace in the files. */
  public boolean hidesFiles(Namespace namespace) {
    return active.hidesBelow(namespace) || frozen.hidesBelow(namespace);
  }

  /** Whether memory overrides the key in the files. */
  public boolean hidesFiles(Namespace namespace, RowKind kind, ByteString key) {
    return active.knows(namespace, kind, key) || frozen.knows(namespace, kind, key);
  }

  /** Walks the rows that files do not have. */
  public LayerWalk walk(Namespace namespace, RowKind kind, ByteString fromInclusive) {
    return walk(namespace, kind, fromInclusive, Direction.FORWARD);
  }

  /** Walks from a {@link Direction#start}. */
  public LayerWalk walk(Namespace namespace, RowKind kind, ByteString start, Direction direction) {
    return new MergedWalk(
        List.of(
            active.walk(namespace, kind, start, direction),
            new HidingWalk(
                frozen.walk(namespace, kind, start, direction),
                key -> active.knows(namespace, kind, key))),
        direction);
  }

  /** Sorts at most {@code max} keys for {@link #walk}. Returns the number processed. */
  public int order(Namespace namespace, RowKind kind, int max) {
    int looked = active.order(namespace, kind, max);
    return looked + frozen.order(namespace, kind, max - looked);
  }

  /** Namespaces with rows that files do not have. */
  public SortedSet<Namespace> namespaces() {
    TreeSet<Namespace> found = new TreeSet<>();
    frozen.namespaces().stream()
        .filter(namespace -> frozen.hasRows(namespace) && !active.hidesBelow(namespace))
        .forEach(found::add);
    active.namespaces().stream().filter(active::hasRows).forEach(found::add);
    return found;
  }

  /** Rows that files do not have. */
  public long rows() {
    return active.rows() + frozen.rows();
  }

  /** Bytes of their keys and values. */
  public long liveBytes() {
    return active.liveBytes() + frozen.liveBytes();
  }

  @Override
  public long activeBytes() {
    return active.bytes();
  }

  /** Estimated heap bytes of the rows that are not yet in files. */
  public long heldBytes() {
    return heldBytes;
  }

  private void account() {
    long held = active.bytes() + frozen.bytes();
    long spare = recent.bytes() + older.bytes();
    long heldMore = held - heldBytes;
    long spareMore = spare - spareBytes;
    memory.frozen(frozen.bytes() - frozenBytes);
    frozenBytes = frozen.bytes();
    heldBytes = held;
    spareBytes = spare;
    memory.changed(heldMore, spareMore);
  }
}
