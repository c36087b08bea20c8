package io.flotilla.base.port;

import io.flotilla.base.runtime.HeapBudget;

/**
 * What all connections of a port may use together.
 *
 * @param connections open at one time
 * @param bytes of calls, requests and unsent responses, on the heap or in direct buffers
 */
public record PortLimits(int connections, long bytes) {
  /** A connection may retain a read buffer of 64 KiB, and direct memory is as large as the heap. */
  private static final long HEAP_BYTES_PER_CONNECTION = 96 << 10;

  /**
   * The limits of a client port. A quarter of the open files is left for the log and checkpoints.
   */
  public static PortLimits of(long heapBytes, long openFilesMax) {
    long connections = Math.min(heapBytes / HEAP_BYTES_PER_CONNECTION, openFilesMax / 4 * 3);
    return new PortLimits(
        (int) Math.min(connections, Integer.MAX_VALUE), HeapBudget.CONNECTIONS.of(heapBytes));
  }
}
