package io.flotilla.copies.mirror;

import com.google.protobuf.ByteString;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.Rewrites;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.line.LostLine;
import io.flotilla.v1.KeyValue;
import java.time.Instant;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds out which keys of lost writes the successor has changed too, and what the others held. */
final class Conflicts {
  /** With more changed keys, only the versions of the present ones are used. */
  private static final int CHANGED_MAX = 500_000;

  private final Link successor;
  private final Optional<WatchToken> start;
  private final Instant time;

  /** Each key that the successor has written, and whether it began by creating it. */
  private final SortedMap<ByteString, Boolean> changed =
      new TreeMap<>(ByteString.unsignedLexicographicalComparator());

  /** {@link #changed} is complete up to this token; empty once it cannot be. */
  private Optional<String> known;

  /**
   * Reads nothing yet.
   *
   * @param start the successor's token of the last common cut, if it has one
   * @param time a moment after all lost writes
   */
  Conflicts(Link successor, Optional<String> start, Instant time) {
    this.successor = successor;
    this.start = start.map(WatchToken::parse);
    this.known = start;
    this.time = time;
  }

  /** Must follow the reading of the successor's rows, so that it finds all that those show. */
  void readChanges() {
    if (known.isPresent() && Link.gapOf(this::readHistory).isPresent()) {
      known = Optional.empty();
    }
  }

  private void readHistory() {
    Cut now =
        successor.changesSince(
            known.orElseThrow(), batch -> batch.stream().filter(Link::isWrite).forEach(this::add));
    known = Optional.of(now.token().toString()).filter(any -> changed.size() < CHANGED_MAX);
  }

  private void add(FeedChange change) {
    if (changed.size() < CHANGED_MAX) {
      // The copy lets go of the message that holds the values.
      changed.putIfAbsent(ByteString.copyFrom(change.key().toByteArray()), change.isCreation());
    }
  }

  /** Whether the successor has had this row since the common cut. */
  boolean isInherited(KeyValue row) {
    return start
        .filter(cut -> cut.includes(row.getKey(), Rewrites.writtenVersion(row)))
        .isPresent();
  }

  /** Whether the successor is known to have created this key. */
  boolean isNew(ByteString key) {
    return changed.getOrDefault(key, false);
  }

  /**
   * The line of a write.
   *
   * @param row the successor's
   * @param wasAbsent whether the old primary knows that it lacked the key at the common cut
   */
  LostLine.Write line(
      JsonLine.Change write, Optional<KeyValue> row, boolean wasAbsent, boolean mayBeOlder) {
    // Without the changes, an absent key may have been deleted.
    boolean isUntouched = known.isPresent() || row.filter(this::isInherited).isPresent();
    boolean isConflict =
        changed.containsKey(write.key()) || (!isUntouched && start.isPresent() && row.isPresent());
    LostLine.State state =
        new LostLine.State(row.map(KeyValue::getValue).filter(any -> isUntouched));
    // SAFETY conflicts-expect-nothing: a replay would overwrite the write of the successor
    boolean isKnown = !isConflict && (isUntouched || wasAbsent);
    return new LostLine.Write(
        write,
        Optional.of(time),
        Optional.of(state).filter(any -> isKnown),
        isConflict,
        mayBeOlder);
  }
}
