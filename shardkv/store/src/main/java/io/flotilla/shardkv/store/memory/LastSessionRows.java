package io.flotilla.shardkv.store.memory;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.shardkv.store.walk.Slot;
import java.util.Arrays;

/**
 * The session row that each shard has written last to an {@link Overlay}. Every write of a client
 * reads and replaces its session's row, and a busy client then needs neither the index nor a copy.
 *
 * <p>These rows only repeat the overlay's records, which are written all the same. Holding a row
 * back would save that copy, but each walk, checkpoint and move would have to pass it down first,
 * and one that forgot would let a retry run twice. A row is found by the key in its record, so a
 * drop, which kills the record, also ends the row here. On the group's loop.
 */
final class LastSessionRows {
  /** Shards share places, so that the arrays of a group with a few high shards stay small. */
  private static final int PLACES = 256;

  private final RowPages pages;
  private int[] records = new int[0];

  /** What those records hold, or {@link Slot#UNKNOWN}. */
  private Slot[] slots = new Slot[0];

  LastSessionRows(RowPages pages) {
    this.pages = pages;
  }

  /** The record of a key if it is one of these rows, and otherwise {@link RowPages#NONE}. */
  int find(Namespace namespace, RowKind kind, ByteString key) {
    int place = namespace.shard() % PLACES;
    int record = kind == RowKind.SESSION && place < records.length ? records[place] : RowPages.NONE;
    return record != RowPages.NONE && pages.isOf(record, namespace, kind, key)
        ? record
        : RowPages.NONE;
  }

  /** The entry in the record that {@link #find} has returned. */
  Slot slot(Namespace namespace) {
    int place = namespace.shard() % PLACES;
    return slots[place].isKnown() ? slots[place] : pages.slot(records[place]);
  }

  /** The record of a session row now holds {@code slot}. */
  void written(Namespace namespace, int record, Slot slot) {
    int place = namespace.shard() % PLACES;
    if (place >= records.length) {
      records = Arrays.copyOf(records, place + 1);
      slots = Arrays.copyOf(slots, place + 1);
    }
    // A row that is written only once may be a slice of a move's piece, and would keep all of it.
    slots[place] = records[place] == record ? slot : Slot.UNKNOWN;
    records[place] = record;
  }
}
