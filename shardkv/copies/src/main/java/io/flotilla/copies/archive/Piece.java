package io.flotilla.copies.archive;

import io.flotilla.client.cut.Cut;
import io.flotilla.client.watch.EraMarks;
import io.flotilla.v1.UserList;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.IntStream;

/** What a piece says about its changes, in the line before them and in the line after them. */
record Piece(Head head, Tail tail) {
  /** How far a cut may be behind its schedule and still stand for the times after it. */
  static final Duration LATENESS = Duration.ofMinutes(1);

  /** The changes follow {@code from}. The archiver asked for a cut in each {@code interval}. */
  record Head(long number, Cut from, Duration interval) {
    /** How long a cut of this archiver stands for the cluster. */
    Duration reach() {
      return interval.plus(LATENESS);
    }
  }

  /**
   * The changes end at {@code to}.
   *
   * @param highestEpoch of any shard; it bounds the versions that the cluster can have issued
   * @param users all users, if they may have changed
   */
  record Tail(Cut to, long highestEpoch, Optional<UserList> users) {}

  Cut from() {
    return head.from();
  }

  Cut to() {
    return tail.to();
  }

  /** Whether its changes lead through {@code cut}, and not just through the same positions. */
  boolean passes(Cut cut) {
    if (!CutOrder.isWithin(from(), cut) || !CutOrder.isWithin(cut, to())) {
      return false;
    }
    EraMarks entered = new EraMarks(to().entered());
    int[] before = from().eras();
    int[] eras = cut.eras();
    // SAFETY pieces-stay-in-their-history: a restore would mix undone changes with later ones
    return IntStream.range(0, eras.length)
        .noneMatch(shard ->
            EraMarks.differ(eras[shard], entered.at(shard, cut.position(shard), before[shard])));
  }
}
