package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.LockKeys;
import io.flotilla.copies.CopyFailure;
import io.flotilla.copies.line.JsonLine;
import java.io.IOException;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds out whether any key is left after more changes than fit in memory. Each pass follows the
 * lowest keys that fit, and the next pass is needed only if all of these were deleted.
 */
final class RemainingKeySearch {
  /** Together, the passes cover as many keys as a dry run can hold. */
  private static final int PASSES_MAX = 8;

  private static final long BYTES_MAX = LatestChanges.BYTES_MAX / PASSES_MAX;

  private final NavigableSet<ByteString> present = new TreeSet<>(KeyOrder.UNSIGNED);
  private final ByteString from;
  private Optional<ByteString> end = Optional.empty();
  private long bytes;

  private RemainingKeySearch(ByteString from) {
    this.from = from;
  }

  /** Whether a chosen key exists after all {@code changes}, which it may read several times. */
  static boolean findsKey(Restore.Sequel changes, Predicate<ByteString> isChosen)
      throws IOException {
    ByteString from = ByteString.EMPTY;
    for (int number = 0; number < PASSES_MAX; number++) {
      RemainingKeySearch pass = new RemainingKeySearch(from);
      changes.write(change -> {
        if (pass.covers(change.key()) && isChosen.test(change.key())) {
          pass.apply(change);
        }
      });
      if (!pass.present.isEmpty() || pass.end.isEmpty()) {
        return !pass.present.isEmpty();
      }
      from = pass.end.get();
    }
    throw CopyFailure.refused(
        "so many keys were deleted before that time that the prefix may have been empty, so nothing"
            + " was changed; give an earlier time or a longer --prefix");
  }

  /** Whether the change stores a key of an application, and not a page or a lock. */
  static boolean storesKey(JsonLine.Change change) {
    return change.value().isPresent() && change.keys() > 0 && !LockKeys.is(change.key());
  }

  private boolean covers(ByteString key) {
    return KeyOrder.UNSIGNED.compare(key, from) >= 0
        && (end.isEmpty() || KeyOrder.UNSIGNED.compare(key, end.get()) < 0);
  }

  private void apply(JsonLine.Change change) {
    if (!storesKey(change)) {
      remove(change.key());
    } else if (present.add(change.key())) {
      bytes += change.key().size() + LatestChanges.ENTRY_BYTES;
    }
    while (bytes > BYTES_MAX) {
      end = Optional.of(present.last());
      remove(present.last());
    }
  }

  private void remove(ByteString key) {
    if (present.remove(key)) {
      bytes -= key.size() + LatestChanges.ENTRY_BYTES;
    }
  }
}
