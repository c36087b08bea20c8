package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.line.JsonLine;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reduces the changes after a backup to the last one of each key, so that a restore sees every key
 * once. It holds their keys in memory, and reads the changes twice.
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

  /** How many changes of a key are still to come, and whether the last one stores it. */
  private record Held(int left, boolean storesKey) {}

  LatestChanges(Restore.Sequel changes, Predicate<ByteString> isChosen) throws IOException {
    this(changes, isChosen, false);
  }

  private LatestChanges(Restore.Sequel changes, Predicate<ByteString> isChosen, boolean isOptional)
      throws IOException {
    this.changes = changes;
    this.isOptional = isOptional;
    changes.write(change -> {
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

  /** Call it only once. */
  @Override
  public void write(JsonLine.Sink sink) throws IOException {
    changes.write(change -> {
      held.computeIfPresent(change.key(), (key, was) -> new Held(was.left() - 1, was.storesKey()));
      // SAFETY only-the-last-change-counts: an earlier one would bring back an outdated value
      if (left(change.key()) <= 0) {
        sink.write(change);
      }
    });
  }

  private int left(ByteString key) {
    return Optional.ofNullable(held.get(key)).map(Held::left).orElse(0);
  }

  private void hold(JsonLine.Change change) {
    int earlier = left(change.key());
    held.put(change.key(), new Held(earlier + 1, RemainingKeySearch.storesKey(change)));
    bytes += earlier == 0 ? change.key().size() + ENTRY_BYTES : 0;
    if (bytes > BYTES_MAX) {
      throw CopyFailure.badInput(
          "over %d keys have changed between the backup and that time, which is too many for"
              + " --dry-run and --only-missing; give a longer --prefix",
          held.size() - 1);
    }
  }
}
