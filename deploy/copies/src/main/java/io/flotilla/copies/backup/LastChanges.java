package io.flotilla.copies.backup;

import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.PageKey;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.line.JsonLine;
import java.io.IOException;

/**
 * Reduces the changes after a backup to the last one of each key, so that a restore sees every key
 * once. It holds their keys in memory, and reads the changes twice.
 */
final class LastChanges implements Restore.Sequel {
  static final long BYTES_MAX = 128 << 20;

  /** What the JVM needs for a key beside its bytes. */
  static final int ENTRY_BYTES = 128;

  /** A restore that can do without this class must also fit a small heap. */
  private static final long OPTIONAL_BYTES_MAX = BYTES_MAX / 4;

  private final Restore.Sequel changes;
  private final boolean isOptional;
  private final Multiset<ByteString> left = LinkedHashMultiset.create();
  private long bytes;

  LastChanges(Restore.Sequel changes, ByteString prefix) throws IOException {
    this(changes, prefix, false);
  }

  private LastChanges(Restore.Sequel changes, ByteString prefix, boolean isOptional)
      throws IOException {
    this.changes = changes;
    this.isOptional = isOptional;
    changes.write(
        change -> {
          if (PageKey.ownerOf(change.key()).startsWith(prefix)
              && (!isFull() || left.contains(change.key()))
              && left.add(change.key(), 1) == 0) {
            hold(change.key());
          }
        });
  }

  /** The same for as many keys as fit. The others keep their record and all their changes. */
  static LastChanges asFarAsFits(Restore.Sequel changes, ByteString prefix) throws IOException {
    return new LastChanges(changes, prefix, true);
  }

  /** Whether some keys may not have fitted. */
  boolean isFull() {
    return isOptional && bytes > OPTIONAL_BYTES_MAX;
  }

  @Override
  public boolean mayRepeatKeys() {
    return isFull();
  }

  @Override
  public boolean replaces(ByteString key) {
    return left.contains(key);
  }

  /** Call it once, after the last call of {@link #replaces}. */
  @Override
  public void write(JsonLine.Sink sink) throws IOException {
    changes.write(
        change -> {
          // SAFETY only-the-last-change-counts: an earlier one would bring back an outdated value
          if (left.remove(change.key(), 1) <= 1) {
            sink.write(change);
          }
        });
  }

  private void hold(ByteString key) {
    bytes += key.size() + ENTRY_BYTES;
    if (bytes > BYTES_MAX) {
      throw CopyFailure.badInput(
          "over %d keys have changed between the backup and that time, which is too many for"
              + " --dry-run and --only-missing; give a longer --prefix",
          left.elementSet().size() - 1);
    }
  }
}
