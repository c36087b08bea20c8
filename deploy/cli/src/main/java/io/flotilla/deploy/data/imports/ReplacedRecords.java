package io.flotilla.deploy.data.imports;

import com.google.common.hash.Hashing;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.PageKey;
import java.io.IOException;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the lines that a later line of their key replaces, where that one has a deadline. They must
 * not be written, because the later line is left out if it has expired by its turn.
 *
 * <p>The keys of a file may not fit in memory. So the check only notes the hashes that repeat, and
 * the file is read again for as many of those keys at a time as fit. Rising keys, as in an export,
 * cannot repeat and need no further reading. One thread.
 */
final class ReplacedRecords {
  /** About how much memory the keys of one reading take. */
  static final long KEY_BYTES_MAX = 32 << 20;

  /** What the JVM needs for a key beside its bytes. */
  private static final long ENTRY_BYTES = 128;

  private static final int HASHES = 1 << 26;

  /** Reads the file from its start. */
  interface Source {
    RecordReader open() throws IOException;
  }

  private final BitSet seen = new BitSet(HASHES);
  private final BitSet repeated = new BitSet();
  private final BitSet lines = new BitSet();
  private ByteString highest = ByteString.EMPTY;
  private long repeatedBytes;

  /** Call it with each record, while the file is checked. */
  void add(ImportRecord record) {
    if (PageKey.is(record.key())) {
      return;
    }
    int hash = hashOf(record);
    if (KeyOrder.compare(record.key(), highest) > 0) {
      highest = record.key();
    } else if (record.expiresAt() != 0 && seen.get(hash) && !repeated.get(hash)) {
      repeated.set(hash);
      repeatedBytes += record.key().size() + ENTRY_BYTES;
    }
    seen.set(hash);
  }

  /** Call it after the last {@link #add}. */
  void find(Source file, long keyBytesMax) throws IOException {
    long parts = (repeatedBytes + keyBytesMax - 1) / keyBytesMax;
    for (long part = 0; part < parts; part++) {
      Map<ByteString, Integer> lastLines = new HashMap<>();
      RecordReader records = file.open();
      for (var next = records.next(); next.isPresent(); next = records.next()) {
        int hash = hashOf(next.get());
        if (repeated.get(hash) && hash % parts == part && !PageKey.is(next.get().key())) {
          Integer earlier = lastLines.put(next.get().key(), Math.toIntExact(records.line()));
          if (earlier != null) {
            lines.set(earlier);
          }
        }
      }
    }
  }

  boolean isReplaced(long line) {
    return line < lines.length() && lines.get((int) line);
  }

  private static int hashOf(ImportRecord record) {
    return Hashing.murmur3_32_fixed().hashBytes(record.key().toByteArray()).asInt() & (HASHES - 1);
  }
}
