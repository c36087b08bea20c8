package io.flotilla.raft.wal;

import io.flotilla.base.check.Check;

/**
 * Sizes and limits of a node's log.
 *
 * @param segmentBytes length of a segment file
 * @param aheadBytes space kept allocated and zeroed ahead of the next write; also the allocation
 *     step
 * @param maxBatchBytes longest batch, padding included; bounds the write buffer and the largest
 *     entry
 * @param maxRecordBytes longer runs of entries are split, so that a small read stays small; a
 *     single larger entry gets its own record
 * @param carryBytes maximum bytes of cold groups copied in one batch; also the reserve for
 *     compaction on a full disk
 * @param spareBytes free space left for checkpoints, without which no segment could be freed
 * @param maxSegments segments kept before live records are copied out of the oldest
 * @param maxWaitingBytes limit of appends waiting for the disk; above it the log fails
 * @param fullRetryNanos retry interval on a full disk
 */
public record WalConfig(
    int segmentBytes,
    int aheadBytes,
    int maxBatchBytes,
    int maxRecordBytes,
    int carryBytes,
    long spareBytes,
    int maxSegments,
    long maxWaitingBytes,
    long fullRetryNanos) {
  private static final int KIB = 1 << 10;
  private static final int MIB = 1 << 20;

  /** Segments of 64 MiB, batches up to 8 MiB. */
  public static final WalConfig DEFAULT =
      new WalConfig(
          64 * MIB, MIB, 8 * MIB, 256 * KIB, 512 * KIB, 64L * MIB, 8, 256L * MIB, 100_000_000);

  /** Segments of 64 KiB, so that short tests exercise every mechanism. */
  public static final WalConfig SMALL =
      new WalConfig(
          64 * KIB, 8 * KIB, 16 * KIB, 4 * KIB, 4 * KIB, 32L * KIB, 3, 4L * MIB, 10_000_000);

  public WalConfig {
    Check.that(segmentBytes % BatchHeader.ALIGN == 0, "segment of %d bytes", segmentBytes);
    Check.that(aheadBytes >= BatchHeader.ALIGN, "ahead");
    Check.that(aheadBytes % BatchHeader.ALIGN == 0, "ahead of %d bytes", aheadBytes);
    Check.that(maxBatchBytes % BatchHeader.ALIGN == 0, "batch of %d bytes", maxBatchBytes);
    Check.that(maxBatchBytes <= segmentBytes / 2, "a batch must fit a segment twice");
    Check.that(carryBytes % BatchHeader.ALIGN == 0, "carried %d bytes", carryBytes);
    Check.that(spareBytes >= 0, "spare space");
    Check.that(maxRecordBytes <= maxBatchBytes / 2, "a record must fit a batch twice");
    Check.that(carryBytes <= maxBatchBytes / 2, "carried records must leave room");
    Check.that(maxSegments >= 2, "segments kept");
    Check.that(maxWaitingBytes >= maxBatchBytes && fullRetryNanos > 0, "waiting appends");
  }
}
