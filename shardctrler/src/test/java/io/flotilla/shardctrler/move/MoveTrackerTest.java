package io.flotilla.shardctrler.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.internal.v1.MoveFigures;
import io.flotilla.internal.v1.MoveStamp;
import io.flotilla.internal.v1.ShardStatus;
import io.flotilla.shardctrler.command.MoveStats;
import io.flotilla.shardctrler.state.Move;
import org.junit.jupiter.api.Test;

/** The driver's state of a move between a response and its log entry. */
final class MoveTrackerTest {
  private static final Move COMMITTED =
      new Move(1, 0, 1, 1, 2, 1, 5, Move.Phase.COMMITTED, false, false, "", MoveStats.NONE);

  private final MoveTracker tracker = new MoveTracker(COMMITTED, 0);

  @Test
  void ackReceivedDuringAProposalIsProposedNext() {
    acknowledge(Step.ACTIVATE);
    tracker.propose();
    acknowledge(Step.RELEASE);

    tracker.proposed(true);

    assertThat(tracker.acks()).singleElement().matches(ack -> !ack.isTarget());
  }

  @Test
  void ackWithoutEffectIsNotProposedAgainUntilResent() {
    acknowledge(Step.ACTIVATE);
    tracker.propose();

    tracker.proposed(true);

    assertThat(tracker.acks()).isEmpty();
  }

  @Test
  void progressComesFromTheTargetAndTotalFromTheSource() {
    Move move = new Move(1, 0, 1, 1, 2, 1, 5, Move.Phase.COPY, false, false, "", MoveStats.NONE);
    MoveTracker copy = new MoveTracker(move, 0);
    copy.hear(StepOutcome.IMPORTING, Step.BEGIN_IMPORT, status(2, 0), 0);
    copy.hear(StepOutcome.EXPORTING, Step.BEGIN_EXPORT, status(1, 4_000), 0);
    copy.hear(StepOutcome.IMPORTING, Step.BEGIN_IMPORT, status(2, 1_000), 500_000_000);
    MoveProgress progress = copy.progress(500_000_000);
    assertThat(progress.come().bytes()).isEqualTo(1_000);
    assertThat(progress.totalBytes()).isEqualTo(4_000);
    assertThat(progress.bytesPerSecond()).isEqualTo(2_000);
    assertThat(progress.etaSeconds()).isEqualTo(1.5);
  }

  private static ShardStatus status(int gid, long bytes) {
    return ShardStatus.newBuilder()
        .setStamp(MoveStamp.newBuilder().setGid(gid))
        .setFigures(MoveFigures.newBuilder().setBytes(bytes))
        .build();
  }

  private void acknowledge(Step step) {
    tracker.hear(StepOutcome.ACKNOWLEDGED, step, ShardStatus.getDefaultInstance(), 0);
  }
}
