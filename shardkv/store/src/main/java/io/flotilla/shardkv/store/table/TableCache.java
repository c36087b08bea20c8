package io.flotilla.shardkv.store.table;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The heap that the tables of a node may take, however many there are: some filters, and some
 * unpacked blocks. Everything else stays in the mapped files. Any loop.
 */
public final class TableCache {
  private static final long SPREAD = 0x9e3779b97f4a7c15L;

  private record Cached(long place, Block block) {}

  final ColdReads cold = new ColdReads();

  private final long filterBytesMax;
  private final AtomicLong filterBytes = new AtomicLong();
  private final AtomicLong tables = new AtomicLong();

  /** Each block has one slot, which it takes from another. That needs no lock and no list. */
  private final AtomicReferenceArray<Cached> blocks;

  /** The block that was last missed in each slot. */
  private final AtomicLongArray missed;

  public TableCache(long filterBytesMax, long blockBytesMax) {
    this.filterBytesMax = filterBytesMax;
    int slots = (int) Math.max(1, blockBytesMax / Block.BYTES_MAX);
    this.blocks = new AtomicReferenceArray<>(slots);
    this.missed = new AtomicLongArray(slots);
  }

  /** The bytes of the filters in memory. */
  public long filterBytes() {
    return filterBytes.get();
  }

  /**
   * Takes room for a filter, if there is some. A lookup that reaches the oldest layer mostly finds
   * its key there, so those filters save the least and leave half of the room to the others.
   */
  boolean reserveFilter(int bytes, boolean isOldest) {
    long limit = (isOldest ? filterBytesMax / 2 : filterBytesMax) - bytes;
    return filterBytes.getAndUpdate(used -> used <= limit ? used + bytes : used) <= limit;
  }

  void freeFilter(int bytes) {
    filterBytes.addAndGet(-bytes);
  }

  /** A number that, plus an offset in a new table's file, is the place of one block. */
  long newTable() {
    return tables.incrementAndGet() << Integer.SIZE;
  }

  Optional<Block> get(long place) {
    Cached cached = blocks.get(slot(place));
    return cached != null && cached.place == place ? Optional.of(cached.block) : Optional.empty();
  }

  /**
   * Keeps a block that is missed twice. Random reads of a large store would otherwise replace all
   * blocks, and have the garbage collector copy them in vain.
   */
  void offer(long place, Block block) {
    if (missed.getAndSet(slot(place), place) == place) {
      blocks.set(slot(place), new Cached(place, block));
    }
  }

  private int slot(long place) {
    return (int) (((place * SPREAD) >>> Integer.SIZE) % blocks.length());
  }
}
