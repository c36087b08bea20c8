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

  private final Restore.Sequel changes;
  private final Multiset<ByteString> left = LinkedHashMultiset.create();
  private long bytes;

  /**
   * @param mustHoldAll if not, the keys beyond the limit of memory keep all their changes
   */
  LastChanges(Restore.Sequel changes, ByteString prefix, boolean mustHoldAll) throws IOException {
    this.changes = changes;
    changes.write(
        change -> {
          if (PageKey.ownerOf(change.key()).startsWith(prefix)
              && (left.contains(change.key()) || hasRoomFor(change.key(), mustHoldAll))) {
            left.add(change.key());
          }
        });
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

  /** Once there is no room, there never is again. So a key is counted always or never. */
  private boolean hasRoomFor(ByteString key, boolean mustHoldAll) {
    bytes += key.size() + ENTRY_BYTES;
    if (bytes > BYTES_MAX && mustHoldAll) {
      throw CopyFailure.badInput(
          "over %d keys have changed between the backup and that time, which is too many for"
              + " --dry-run and --only-missing; give a longer --prefix",
          left.elementSet().size());
    }
    return bytes <= BYTES_MAX;
  }
}
