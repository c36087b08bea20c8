package io.flotilla.raft.core.log;

/**
 * Applied and durable entries that stay in memory for slightly lagging followers. Bounded in bytes
 * and, except for the last few, in age. Otherwise many nearly idle groups would hold unused entries
 * long enough to make garbage collection expensive.
 */
final class KeptTail {
  /** Kept regardless of age, so a small lag in a quiet group needs no disk read. */
  private static final long AGELESS_BYTES = 16 << 10;

  private final long bytesMax;
  private long end;
  private long bytes;

  /** The end at the last tick. */
  private long young;

  /** The end at the tick before. */
  private long old;

  /** An empty tail that starts after {@code index}. */
  KeptTail(long index, long bytesMax) {
    reset(index);
    this.bytesMax = bytesMax;
  }

  /** The window begins anew after {@code index}. */
  void reset(long index) {
    end = index;
    young = index;
    old = index;
    bytes = 0;
  }

  /** Ages the tail: entries that were here at the previous tick are now old. */
  void tick() {
    old = young;
    young = end;
  }

  /**
   * Everything up to {@code settled} is applied and durable.
   *
   * @return the last index of {@code window} that need not be kept any more
   */
  long surplus(LogWindow window, long settled) {
    while (end < settled) {
      end++;
      bytes += window.at(end).sizeBytes();
    }
    long drop = window.base().index();
    while (bytes > bytesMax || (drop < old && bytes > AGELESS_BYTES)) {
      drop++;
      bytes -= window.at(drop).sizeBytes();
    }
    return drop;
  }
}
