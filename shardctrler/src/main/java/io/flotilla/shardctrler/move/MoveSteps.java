package io.flotilla.shardctrler.move;

import io.flotilla.internal.v1.ShardStatus;
import io.flotilla.shardctrler.state.Move;
import java.util.ArrayList;
import java.util.List;

/**
 * The controller's part in a move: which commands are due, and what a response means. Pure.
 *
 * <pre>
 *   COPY       BEGIN_IMPORT to the target until it is READY;
 *              once it imports, BEGIN_EXPORT to the source
 *   COMMITTED  ACTIVATE to the target, RELEASE to the source, in any order
 *   ABORTED    END to the source, DROP to the target, in any order
 * </pre>
 *
 * <p>The log does not record which commands were sent. A new leader sends them again, and they are
 * idempotent. No decision depends on a timeout.
 */
public final class MoveSteps {
  private MoveSteps() {}

  /**
   * The steps to send now. Each is repeated until its group confirms it.
   *
   * @param isImporting whether the target has confirmed BEGIN_IMPORT
   * @param isExporting whether the source has confirmed BEGIN_EXPORT
   */
  public static List<Step> due(Move move, boolean isImporting, boolean isExporting) {
    List<Step> due = new ArrayList<>();
    switch (move.phase()) {
      case COPY -> {
        // Repeated during the copy: its response shows READY even if the report is lost.
        due.add(Step.BEGIN_IMPORT);
        if (isImporting && !isExporting && !move.isFirstOwnership()) {
          due.add(Step.BEGIN_EXPORT);
        }
      }
      case COMMITTED -> {
        addUnless(move.targetAcked(), Step.ACTIVATE, due);
        addUnless(move.sourceAcked(), Step.RELEASE, due);
      }
      case ABORTED -> {
        // SAFETY source-hears-of-the-abort: only the controller ends a freeze
        addUnless(move.sourceAcked(), Step.END, due);
        addUnless(move.targetAcked(), Step.DROP, due);
      }
      case DONE -> {}
    }
    return due;
  }

  /** What {@code status}, the answer to {@code step}, means for {@code move}. */
  public static StepOutcome read(Move move, Step step, ShardStatus status) {
    if (!isAbout(move, step.isToTarget(), status)) {
      return StepOutcome.NOTHING;
    }
    boolean isOfThePhase =
        switch (step) {
          case BEGIN_IMPORT, BEGIN_EXPORT -> move.phase() == Move.Phase.COPY;
          case ACTIVATE, RELEASE -> move.phase() == Move.Phase.COMMITTED;
          case END, DROP -> move.phase() == Move.Phase.ABORTED;
        };
    if (!isOfThePhase) {
      return StepOutcome.NOTHING;
    }
    if (move.phase() == Move.Phase.COPY) {
      return readCopy(move, step.isToTarget(), status);
    }
    // A command below the fence also counts as done: the group is already past it.
    return status.getRefused() ? StepOutcome.NOTHING : StepOutcome.ACKNOWLEDGED;
  }

  /** What an unsolicited {@code status} means for {@code move}. */
  public static StepOutcome readReport(Move move, ShardStatus status) {
    boolean isTarget = status.getStamp().getGid() == move.to();
    return move.phase() == Move.Phase.COPY && isAbout(move, isTarget, status)
        ? readCopy(move, isTarget, status)
        : StepOutcome.NOTHING;
  }

  private static StepOutcome readCopy(Move move, boolean isTarget, ShardStatus status) {
    boolean isInThisMove = status.getStamp().getMove() == move.id();
    if (!isInThisMove) {
      // The group's fence has reached this epoch outside this move, so the move can never begin.
      boolean isShutOut =
          (status.getRefused() || status.getSuperseded()) && status.getFence() >= move.newEpoch();
      return isShutOut ? StepOutcome.MUST_ABORT : StepOutcome.NOTHING;
    }
    if (!status.getReason().isEmpty()) {
      return StepOutcome.MUST_ABORT;
    }
    return switch (status.getState()) {
      case STAGING -> isTarget ? StepOutcome.IMPORTING : StepOutcome.NOTHING;
      case READY ->
          isTarget && status.getStamp().getEpoch() == move.newEpoch()
              ? StepOutcome.READY
              : StepOutcome.NOTHING;
      case EXPORTING, FROZEN -> isTarget ? StepOutcome.NOTHING : StepOutcome.EXPORTING;
      default -> StepOutcome.NOTHING;
    };
  }

  /** Whether the status is about the move's shard, from the expected group and incarnation. */
  private static boolean isAbout(Move move, boolean isTarget, ShardStatus status) {
    return status.getStamp().getShard() == move.shard()
        && status.getStamp().getGid() == (isTarget ? move.to() : move.from())
        && status.getStamp().getIncarnation()
            == (isTarget ? move.toIncarnation() : move.fromIncarnation());
  }

  private static void addUnless(boolean isDone, Step step, List<Step> due) {
    if (!isDone) {
      due.add(step);
    }
  }
}
