package io.flotilla.shardkv.store.table;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * What the tables of a node have in memory. Their filters share a budget on the heap, however many
 * there are. Everything else stays in the mapped files, which the system caches. Any loop.
 */
public final class TableCache {
  final ColdReads cold;
  private final long filterBytesMax;
  private final AtomicLong filterBytes = new AtomicLong();
  private final AtomicReference<Optional<Block>> spare = new AtomicReference<>(Optional.empty());

  /** See {@link ColdReads} for {@code coldLookups}. */
  public TableCache(long filterBytesMax, long coldLookups) {
    this.filterBytesMax = filterBytesMax;
    this.cold = new ColdReads(coldLookups);
  }

  /** Sets who is told, once and on any loop, that the system refuses hints about its cache. */
  public void onHintsOff(Consumer<String> listener) {
    cold.onOff(listener);
  }

  /** Whether lookups have lately found all their pages in memory, so that none should wait. */
  public boolean isWarm() {
    return cold.isWarm();
  }

  /** How many blocks and filters were read. It leaves out long walks, and races may lose some. */
  public long lookups() {
    return cold.lookups();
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

  /** A block to read into, whose buffers are likely to be in the processor's cache. */
  Block borrow() {
    return spare.getAndSet(Optional.empty()).orElseGet(Block::new);
  }

  /** The caller must not use the block afterwards. */
  void giveBack(Block block) {
    spare.setRelease(Optional.of(block));
  }
}
