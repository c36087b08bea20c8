package io.flotilla.client.blocking;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/**
 * The rows that the earlier pages of a query had, so that it skips one that has moved ahead. It
 * keeps 128 bits of each key's SHA-256 in an open hash table, because a key may have 4 KiB.
 */
final class ReturnedRows {
  /** The first so many rows are remembered, in 32 MiB. */
  private static final int ROWS_MAX = 1_000_000;

  /** Two numbers for each digest. The first is odd, so 0 marks a free place. */
  private long[] digests = new long[16];

  private int size;

  boolean contains(ByteString row) {
    if (size == 0) {
      return false;
    }
    ByteBuffer digest = digestOf(row);
    return digests[placeOf(digest.getLong() | 1, digest.getLong())] != 0;
  }

  /** Remembers a row that it does not contain. */
  void add(ByteString row) {
    if (size == ROWS_MAX) {
      return;
    } else if (4 * ++size > digests.length) {
      long[] old = digests;
      digests = new long[2 * old.length];
      for (int at = 0; at < old.length; at += 2) {
        put(old[at], old[at + 1]);
      }
    }
    ByteBuffer digest = digestOf(row);
    put(digest.getLong() | 1, digest.getLong());
  }

  private void put(long first, long second) {
    if (first != 0) {
      int at = placeOf(first, second);
      digests[at] = first;
      digests[at + 1] = second;
    }
  }

  private int placeOf(long first, long second) {
    int mask = digests.length - 2;
    int at = (int) second & mask;
    while (digests[at] != 0 && (digests[at] != first || digests[at + 1] != second)) {
      at = (at + 2) & mask;
    }
    return at;
  }

  private static ByteBuffer digestOf(ByteString row) {
    return ByteBuffer.wrap(Hashing.sha256().hashBytes(row.toByteArray()).asBytes());
  }
}
