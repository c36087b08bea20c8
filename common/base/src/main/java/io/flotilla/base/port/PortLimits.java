package io.flotilla.base.port;

/**
 * What all connections of a port may use together.
 *
 * @param connections open at one time
 * @param bytes of calls, requests and unsent responses, on the heap or in direct buffers
 */
public record PortLimits(int connections, long bytes) {
  /** A connection may retain a read buffer of 64 KiB, and direct memory is as large as the heap. */
  private static final long HEAP_BYTES_PER_CONNECTION = 96 << 10;

  private static final int HEAP_SHARE = 4;
  private static final long BYTES_MIN = 64L << 20;

  /**
   * The limits of a client port. A quarter of the open files is left for the log and checkpoints.
   */
  public static PortLimits of(long heapBytes, long openFilesMax) {
    long connections = Math.min(heapBytes / HEAP_BYTES_PER_CONNECTION, openFilesMax / 4 * 3);
    return new PortLimits(
        (int) Math.min(connections, Integer.MAX_VALUE),
        Math.max(BYTES_MIN, heapBytes / HEAP_SHARE));
  }
}
