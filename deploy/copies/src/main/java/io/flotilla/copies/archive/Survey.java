package io.flotilla.copies.archive;

import com.google.common.collect.Comparators;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.cut.Cut;
import io.flotilla.copies.storage.Damaged;
import io.flotilla.copies.storage.Place;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Reads all pieces that follow the oldest backup, and finds the times that can be restored. */
public final class Survey {
  private final List<Span> spans = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private final Deque<Cut> backups;
  private final CutTimes times;
  private Optional<Cut> reached = Optional.empty();
  private long count;

  /** A restore can go to any time from {@code first} to {@code last}. */
  public record Span(Instant first, Instant last) {}

  private Survey(List<Cut> backups, Pieces pieces) {
    this.times = new CutTimes(pieces);
    this.backups = new ArrayDeque<>(backups);
  }

  /** Surveys a series whose good backups have these cuts, oldest first. */
  public static Survey of(Place series, List<Cut> backups) throws IOException {
    Pieces pieces = new Pieces(series);
    Survey survey = new Survey(backups, pieces);
    long last = pieces.last();
    long first = backups.isEmpty() ? last + 1 : pieces.startFor(backups.get(0), last);
    for (long number = first; number <= last; number++) {
      try {
        survey.take(pieces.read(number, Optional.empty()));
      } catch (Damaged damage) {
        survey.problems.add(Reasons.of(damage));
        survey.reached = Optional.empty();
      }
    }
    survey.backups.forEach(backup -> survey.advance(backup, Duration.ZERO));
    return survey;
  }

  /** Oldest first. */
  public List<Span> spans() {
    return List.copyOf(spans);
  }

  /** One line for each missing or damaged piece. */
  public List<String> problems() {
    return List.copyOf(problems);
  }

  /** One line for each place at which the times go back. */
  public List<String> stepsBack() {
    return times.stepsBack();
  }

  /** How many pieces are intact. */
  public long pieces() {
    return count;
  }

  private void take(Piece piece) {
    count++;
    times.note(piece);
    for (Cut cut : List.of(piece.from(), piece.to())) {
      while (!backups.isEmpty() && CutOrder.isAtOrBefore(backups.element(), cut)) {
        advance(backups.remove(), isJoined(piece) ? piece.head().reach() : Duration.ZERO);
      }
      if (isJoined(piece) && CutOrder.isAtOrBefore(reached.orElseThrow(), cut)) {
        advance(cut, piece.head().reach());
      }
    }
  }

  private boolean isJoined(Piece piece) {
    return reached.filter(cut -> CutOrder.isWithin(piece.from(), cut)).isPresent();
  }

  /** A restore can go to {@code cut}. The cut before it stands for the time {@code reach}. */
  private void advance(Cut cut, Duration reach) {
    boolean extendsSpan =
        reached
            .filter(last -> CutTimes.stepBack(last, cut).isEmpty())
            .filter(
                last -> CutOrder.isSame(last, cut) || !last.time().plus(reach).isBefore(cut.time()))
            .isPresent();
    Span span = extendsSpan ? spans.remove(spans.size() - 1) : new Span(cut.time(), cut.time());
    // A slow reading of the clocks may have given the cut before this one a later time.
    spans.add(new Span(span.first(), Comparators.max(span.last(), cut.time())));
    reached = Optional.of(cut);
  }
}
