package io.flotilla.shardkv.store.table;

import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;

/**
 * Knows by samples whether lookups find their pages in memory.
 *
 * <p>While they do not, it keeps a lookup from reading more of a file than it needs. At a page
 * fault, Linux reads 128 KiB or more around the page, so a few thousand lookups after a start would
 * read whole tables. Loading the range first prevents that, but costs a system call. Any loop;
 * races only change the sampling.
 */
final class ColdReads {
  /** It is prime, so that the samples meet the lookups in all layers. */
  private static final int SAMPLE_OF = 61;

  /** Loading ends sooner than the cold, because it is wasted on pages that are in memory. */
  private static final int LOADED_LOOKUPS = 1 << 11;

  private final long coldLookups;
  private int untilSample;
  private long coldLeft;

  /** What a lookup does before it reads a range. */
  enum Care {
    NONE,
    LOAD,
    SAMPLE
  }

  /**
   * @param coldLookups how many lookups count as cold after a start, and after each sample that was
   *     not in memory
   */
  ColdReads(long coldLookups) {
    this.coldLookups = coldLookups;
    this.coldLeft = coldLookups;
  }

  /** Whether all recent samples were in memory. */
  boolean isWarm() {
    return coldLeft <= 0;
  }

  /** Begins a lookup. */
  Care next() {
    if (coldLeft > 0) {
      coldLeft--;
    }
    if (--untilSample < 0) {
      untilSample = SAMPLE_OF - 1;
      return Care.SAMPLE;
    }
    return isLoading() ? Care.LOAD : Care.NONE;
  }

  /** Announces a read of the range. It must be guarded, because a damaged file may lack it. */
  void before(Care care, ByteBuffer file, int offset, int length) {
    if (care != Care.NONE && file instanceof MappedByteBuffer mapped) {
      MappedByteBuffer range = mapped.slice(offset, length);
      if (care == Care.SAMPLE && !range.isLoaded()) {
        coldLeft = coldLookups;
      }
      if (isLoading()) {
        range.load();
      }
    }
  }

  private boolean isLoading() {
    return !isWarm() && coldLookups - coldLeft < LOADED_LOOKUPS;
  }
}
