package io.flotilla.base.runtime;

/**
 * The parts into which a node divides its memory. Each has an owner that counts what it holds, and
 * that waits, evicts or refuses at the limit. Together they fit the memory, from {@link
 * #FITTING_BYTES_MIN} on.
 */
public enum HeapBudget {
  /** Requests and unsent responses. Its least size has room for the largest request. */
  CONNECTIONS(4, 64, HeapBudget.ANY),
  /** Changed rows that no checkpoint has written, and the cache of rows. */
  ROWS(4, 1, HeapBudget.ANY),
  /** The Bloom filters of tables. */
  FILTERS(8, 0, HeapBudget.ANY),
  /** Log entries that are not yet applied, or not yet durable. */
  LOGS(16, 8, HeapBudget.ANY),
  /** The recent changes that watches read. */
  WATCH_HISTORY(16, 1, HeapBudget.ANY),
  /** Changes that wait for the history on disk. */
  FEED_HISTORY(32, 2, 64),
  /** Rows and keys that were read from files, and not yet used. */
  READS(32, 1, 64),
  /** The locks of large transactions. */
  LOCKS(32, 4, HeapBudget.ANY),
  /** The polls by which Java clients watch. */
  POLLS(32, 1, 36),
  /** The watches of plain gRPC. */
  WATCHES(32, 1, 64),
  /** Calls that were passed on to a leader. */
  FORWARDED_CALLS(32, 1, 64),
  /** The keys on which transactions have priority. */
  PRIORITIES(64, 1, 24),
  /** Published messages that are not yet sent to the other nodes. */
  MESSAGES(64, 1, 64),
  /** The cache of collections' pages. */
  PAGES(64, 1, 16),
  /** The cache of compiled scripts. */
  SCRIPTS(128, 1, 16),
  /** The keys of removed collections whose pages are still to be deleted. */
  SWEEPS(128, 1, 8);

  /** With less memory, the least sizes of the budgets exceed it. */
  public static final long FITTING_BYTES_MIN = 160L << 20;

  /** A memory with which every budget that has a greatest size reaches it. */
  public static final long AMPLE_BYTES = 4L << 30;

  private static final int ANY = Integer.MAX_VALUE;

  /** The smallest region of the G1 collector, which it uses for heaps of up to 2 GiB. */
  private static final int REGION_BYTES = 1 << 20;

  private static final int ARRAY_HEADER_BYTES = 16;

  private final int divisor;
  private final long bytesMin;
  private final long bytesMax;

  HeapBudget(int divisor, long mibMin, long mibMax) {
    this.divisor = divisor;
    this.bytesMin = mibMin << 20;
    this.bytesMax = mibMax << 20;
  }

  /** The size of this budget in a node with so much memory. */
  public long of(long memoryBytes) {
    // Where the connections take more than their quarter, the others share what is left.
    long left = Math.max(memoryBytes, FITTING_BYTES_MIN) - CONNECTIONS.bytesMin;
    return share(this == CONNECTIONS ? memoryBytes : Math.min(memoryBytes, left / 3 * 4));
  }

  /** The size of this budget in a node whose {@link #ROWS} have this size. */
  public long besideRows(long rowBytes) {
    return share(rowBytes * ROWS.divisor);
  }

  private long share(long bytes) {
    return Math.clamp(bytes / divisor, bytesMin, bytesMax);
  }

  /**
   * What an array of this length takes from the heap. G1 gives whole regions to an object of more
   * than half a region, so a value of 1 MiB takes 2 MiB. The result does not depend on the JVM,
   * because a simulation must run alike in all of them.
   */
  public static long footprint(long length) {
    long bytes = length + ARRAY_HEADER_BYTES;
    return bytes <= REGION_BYTES / 2 ? length : Math.ceilDiv(bytes, REGION_BYTES) * REGION_BYTES;
  }
}
