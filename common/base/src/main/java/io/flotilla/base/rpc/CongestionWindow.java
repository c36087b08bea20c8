package io.flotilla.base.rpc;

/**
 * How much of a copy may be under way, in chunks or in bytes. A long link needs much, but more than
 * it carries only lengthens the queues in which entries and heartbeats wait too. So the window
 * grows by all that arrives without waiting in a queue, and shrinks by all the rest. Pure.
 */
public final class CongestionWindow {
  /** A copy has no more under way than a log may have to one follower. */
  public static final int BYTES_MAX = 4 << 20;

  private final long sizeMax;
  private long size;

  public CongestionWindow(long firstSize, long sizeMax) {
    this.size = firstSize;
    this.sizeMax = sizeMax;
  }

  /** An empty window always has room, also for more than its size. */
  public boolean hasRoom(long underWay) {
    return underWay < size;
  }

  /** A part has ended. It was fast if it has arrived, and the distance explains its time. */
  public void ended(long amount, boolean wasFast) {
    size = Math.max(1, Math.min(sizeMax, wasFast ? size + amount : size - amount));
  }
}
