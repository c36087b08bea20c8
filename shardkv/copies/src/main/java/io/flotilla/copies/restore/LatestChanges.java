package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.line.JsonLine;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/**
 * Reduces the changes after a backup to the last one of each key, so that a restore sees every key
 * once. It holds their keys in memory, and reads the changes once more than its caller does.
 */
final class LatestChanges implements Restore.Sequel {
  static final long BYTES_MAX = 128 << 20;

  /** What the JVM needs for a key beside its bytes. */
  static final int ENTRY_BYTES = 128;

  /** A restore that can do without this class must also fit a small heap. */
  private static final long OPTIONAL_BYTES_MAX = BYTES_MAX / 4;

  private final Restore.Sequel changes;
  private final boolean isOptional;
  private final Map<ByteString, Held> held = new LinkedHashMap<>();
  private long bytes;
  private long count;

  /** The number of a key's last change among all, and whether that stores it. */
  private record Held(long last, boolean storesKey) {}

  LatestChanges(Restore.Sequel changes, Predicate<ByteString> isChosen) throws IOException {
    this(changes, isChosen, false);
  }

  private LatestChanges(Restore.Sequel changes, Predicate<ByteString> isChosen, boolean isOptional)
      throws IOException {
    this.changes = changes;
    this.isOptional = isOptional;
    changes.write(change -> {
      count++;
      if (isChosen.test(change.key()) && (!isFull() || replaces(change.key()))) {
        hold(change);
      }
    });
  }

  /** The same for as many keys as fit. The others keep their record and all their changes. */
  static LatestChanges asFarAsFits(Restore.Sequel changes, Predicate<ByteString> isChosen)
      throws IOException {
    return new LatestChanges(changes, isChosen, true);
  }

  /** Whether some keys may not have fitted. */
  boolean isFull() {
    return isOptional && bytes > OPTIONAL_BYTES_MAX;
  }

  /** Whether one of the keys that have fitted exists after its last change. */
  boolean leavesKey() {
    return held.values().stream().anyMatch(Held::storesKey);
  }

  @Override
  public boolean mayRepeatKeys() {
    return isFull();
  }

  @Override
  public boolean replaces(ByteString key) {
    return held.containsKey(key);
  }

  @Override
  public void write(JsonLine.Sink sink) throws IOException {
    AtomicLong number = new AtomicLong();
    changes.write(change -> {
      Held known = held.get(change.key());
      long own = number.incrementAndGet();
      // SAFETY only-the-last-change-counts: an earlier one would bring back an outdated value
      if (known == null || known.last == own) {
        sink.write(change);
      }
    });
  }

  private void hold(JsonLine.Change change) {
    Held earlier = held.put(change.key(), new Held(count, RemainingKeySearch.storesKey(change)));
    bytes += earlier == null ? change.key().size() + ENTRY_BYTES : 0;
    if (bytes > BYTES_MAX) {
      throw CopyFailure.badInput(
          "over %d keys have changed between the backup and that time, which is too many for"
              + " --dry-run and --only-missing; give a longer --prefix",
          held.size() - 1);
    }
  }
}
