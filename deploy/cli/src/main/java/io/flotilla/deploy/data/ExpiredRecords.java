package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.Plural;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.time.Instant;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Leaves the expired records out of an import, because their puts would delete keys that have been
 * renewed since. The earlier records of their keys are outdated, and go with them. One thread.
 */
final class ExpiredRecords {
  /** Above this, the earlier record of a key is imported. */
  private static final long BYTES_MAX = 128 << 20;

  /** What the JVM needs for a key beside its bytes. */
  private static final long ENTRY_BYTES = 128;

  /** The keys whose last record had expired when the file was checked. */
  private final Set<ByteString> keys = new HashSet<>();

  private long bytes;
  private long leftOut;

  /** Call it with each record, while the file is checked. */
  void add(JsonLine.Change record) {
    long size = record.key().size() + ENTRY_BYTES;
    if (record.isAlive(Instant.now())) {
      bytes -= keys.remove(record.key()) ? size : 0;
    } else if (bytes < BYTES_MAX && keys.add(record.key())) {
      bytes += size;
    }
  }

  /** The records that are to be imported. */
  RecordReader filter(RecordReader all) {
    return new RecordReader() {
      @Override
      public Optional<ImportRecord> next() throws IOException {
        Optional<ImportRecord> next = all.next();
        while (next.isPresent() && isLeftOut(next.get().change())) {
          leftOut += next.get().change().keys();
          next = all.next();
        }
        return next;
      }

      @Override
      public long line() {
        return all.line();
      }
    };
  }

  void report(Shell shell) {
    if (leftOut > 0) {
      shell.warn(
          "left out "
              + Plural.of(
                  leftOut,
                  "record that has expired, so its key stays as it is",
                  "records that have expired, so their keys stay as they are"));
    }
  }

  private boolean isLeftOut(JsonLine.Change record) {
    return !record.isAlive(Instant.now()) || keys.contains(PageKey.ownerOf(record.key()));
  }
}
