package io.flotilla.copies.archive;

import io.flotilla.client.cut.Cut;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Finds the places where the times of an archive go back, because a clock was wrong. */
final class ClockRegressions {
  /** A slow reading of the clocks makes the time of a cut later, by less than this. */
  private static final Duration READING = Duration.ofSeconds(3);

  /** A restore looks at this many pieces before and after those that it needs. */
  private static final int NEIGHBOURS = 100;

  private final Pieces pieces;

  /** Piece n begins at 2n and ends at 2n + 1. */
  private final TreeMap<Long, Cut> cuts = new TreeMap<>();

  ClockRegressions(Pieces pieces) {
    this.pieces = pieces;
  }

  /** One line if {@code later} has the earlier time. */
  static Optional<String> stepBack(Cut earlier, Cut later) {
    return later.time().plus(READING).isBefore(earlier.time())
        ? Optional.of(
            "the times of the cuts go back from "
                + earlier.time()
                + " to "
                + later.time()
                + ", so a server's clock was wrong")
        : Optional.empty();
  }

  /** One line for each step back among cuts that are in their true order. */
  static List<String> stepsBack(List<Cut> ordered) {
    List<String> steps = new ArrayList<>();
    for (int i = 1; i < ordered.size(); i++) {
      stepBack(ordered.get(i - 1), ordered.get(i)).ifPresent(steps::add);
    }
    return steps;
  }

  /** The steps back among the pieces that were looked at. */
  List<String> stepsBack() {
    return stepsBack(List.copyOf(cuts.values()));
  }

  void note(Piece piece) {
    cuts.put(2 * piece.head().number(), piece.from());
    cuts.put(2 * piece.head().number() + 1, piece.to());
  }

  /** Looks at the pieces just before {@code number}. */
  void lookBack(long number) throws IOException {
    for (long at = Math.max(pieces.first(), number - NEIGHBOURS); at < number; at++) {
      begin(at);
    }
  }

  /** The first piece soon after {@code number} that begins at or before {@code time} again. */
  OptionalLong returnTo(Instant time, long number) throws IOException {
    long last = Math.min(pieces.last(), number + NEIGHBOURS);
    for (long at = number + 1; at <= last; at++) {
      if (begin(at).filter(cut -> !cut.time().isAfter(time)).isPresent()) {
        return OptionalLong.of(at);
      }
    }
    return OptionalLong.empty();
  }

  private Optional<Cut> begin(long number) throws IOException {
    Optional<Cut> from = pieces.firstHead(number, number).map(Piece.Head::from);
    from.ifPresent(cut -> cuts.put(2 * number, cut));
    return from;
  }
}
