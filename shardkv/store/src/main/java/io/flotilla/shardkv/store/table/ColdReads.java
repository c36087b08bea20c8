package io.flotilla.shardkv.store.table;

import io.flotilla.shardkv.store.row.StoreDamage;
import java.nio.MappedByteBuffer;

/**
 * Keeps a lookup from reading more of a file than it needs. At a page fault, Linux reads 128 KiB or
 * more around the page, so a few thousand lookups after a start would read whole tables. Loading
 * the range first prevents that, but costs a system call. So it is done only while samples find
 * pages that are not in memory. Any loop; races only change the sampling.
 */
final class ColdReads {
  /** It is prime, so that the samples meet all steps of a lookup. */
  private static final int SAMPLE_OF = 31;

  /** So many ranges are loaded after a start, and after each sample that was not in memory. */
  private static final int LOADS = 1 << 13;

  private int untilSample;
  private int loadsLeft = LOADS;

  /** Announces a read of the range, which may lie outside a damaged file. */
  void before(MappedFile file, int offset, int length) throws StoreDamage {
    boolean isSample = --untilSample < 0;
    if ((isSample || loadsLeft > 0) && file.bytes() instanceof MappedByteBuffer mapped) {
      MappedByteBuffer range = file.guarded(() -> mapped.slice(offset, length));
      if (isSample) {
        untilSample = SAMPLE_OF - 1;
        loadsLeft = range.isLoaded() ? loadsLeft : LOADS;
      }
      if (loadsLeft > 0) {
        loadsLeft--;
        file.guarded(range::load);
      }
    }
  }
}
