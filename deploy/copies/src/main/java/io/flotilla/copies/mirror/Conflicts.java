package io.flotilla.copies.mirror;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.feed.FeedChange;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.line.LostLine;
import io.flotilla.v1.GetResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Finds out which keys of lost writes the successor has changed too, and what the others held. */
final class Conflicts {
  /** With more changed keys, only the versions of the present ones are used. */
  private static final int CHANGED_MAX = 500_000;

  private static final int GETS_AT_ONCE = 64;

  private final Link successor;
  private final WatchToken start;
  private final SortedSet<ByteString> changed =
      new TreeSet<>(ByteString.unsignedLexicographicalComparator());

  /** {@link #changed} is complete up to this token; empty once it cannot be. */
  private Optional<String> known;

  /** At {@code start}, the successor had the keys of the last common cut. */
  Conflicts(Link successor, String start) {
    this.successor = successor;
    this.start = WatchToken.parse(start);
    this.known = Optional.of(start);
  }

  /** Lines about writes whose keys have no known state at a common cut. */
  static List<LostLine.Write> unknown(List<JsonLine.Change> writes, Instant time) {
    return writes.stream()
        .map(write -> new LostLine.Write(write, Optional.of(time), Optional.empty(), false))
        .toList();
  }

  List<LostLine.Write> review(List<JsonLine.Change> writes, Instant time) {
    List<GetResponse> rows = new ArrayList<>();
    for (List<JsonLine.Change> round : Lists.partition(writes, GETS_AT_ONCE)) {
      rows.addAll(
          successor.await(
              Futures.all(
                  round.stream()
                      .map(
                          write ->
                              successor.client().getResponse(write.key(), ReadLevel.LINEARIZABLE))
                      .toList())));
    }
    // The changes are read afterwards, so they include all that these rows show.
    if (known.isPresent() && Link.gapOf(this::readChanges).isPresent()) {
      known = Optional.empty();
    }
    return IntStream.range(0, writes.size())
        .mapToObj(at -> line(writes.get(at), time, rows.get(at)))
        .toList();
  }

  private void readChanges() {
    Cut now =
        successor.changesSince(
            known.orElseThrow(), batch -> batch.stream().filter(Link::isWrite).forEach(this::add));
    known = Optional.of(now.token().toString()).filter(any -> changed.size() < CHANGED_MAX);
  }

  private void add(FeedChange change) {
    if (changed.size() < CHANGED_MAX) {
      // The copy lets go of the message that holds the values.
      changed.add(ByteString.copyFrom(change.key().toByteArray()));
    }
  }

  private LostLine.Write line(JsonLine.Change write, Instant time, GetResponse row) {
    boolean isNewer = row.getFound() && !start.includes(write.key(), row.getVersion());
    boolean isConflict = changed.contains(write.key()) || (known.isEmpty() && isNewer);
    // Without the changes, an absent key may have been deleted.
    boolean isUntouched = !isConflict && (known.isPresent() || row.getFound());
    LostLine.State state =
        new LostLine.State(Optional.of(row.getValue()).filter(any -> row.getFound()));
    return new LostLine.Write(
        write, Optional.of(time), Optional.of(state).filter(any -> isUntouched), isConflict);
  }
}
