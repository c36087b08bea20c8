package io.flotilla.raft.wal;

/**
 * State of the whole log that every batch repeats, so any later batch can replace a damaged one's.
 * It holds even if the batch that carries it is dropped.
 *
 * @param syncedThrough the last batch known to be durable when this one was written
 * @param firstSegment lower segments are obsolete as of that batch
 * @param lastSegment the highest existing segment
 * @param highestTerm the highest term in any record so far, this batch included
 * @param records the number of records so far, this batch included
 */
record LogWatermarks(
    long syncedThrough, long firstSegment, long lastSegment, long highestTerm, long records) {
  static final LogWatermarks NONE = new LogWatermarks(0, 0, 0, 0, 0);

  /** None of these ever goes back, so the highest of each is the newest. */
  LogWatermarks and(LogWatermarks other) {
    return new LogWatermarks(
        Math.max(syncedThrough, other.syncedThrough),
        Math.max(firstSegment, other.firstSegment),
        Math.max(lastSegment, other.lastSegment),
        Math.max(highestTerm, other.highestTerm),
        Math.max(records, other.records));
  }

  /** The same once {@code batch} is durable, with {@code segment} the first one needed by then. */
  LogWatermarks synced(long batch, long segment) {
    return new LogWatermarks(
        batch, Math.max(firstSegment, segment), lastSegment, highestTerm, records);
  }

  /** The same in a log that ends with {@code segment}. */
  LogWatermarks endingWith(long segment) {
    return new LogWatermarks(syncedThrough, firstSegment, segment, highestTerm, records);
  }

  /** The same with {@code more} records, of which the highest term is {@code term}. */
  LogWatermarks with(int more, long term) {
    return new LogWatermarks(
        syncedThrough, firstSegment, lastSegment, Math.max(highestTerm, term), records + more);
  }

  /** The watermarks before batch {@code number}, when there were {@code count} records. */
  LogWatermarks before(long number, long count) {
    return new LogWatermarks(number - 1, firstSegment, lastSegment, highestTerm, count);
  }
}
