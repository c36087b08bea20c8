package io.flotilla.bench.simulation.judge;

import static io.flotilla.bench.simulation.judge.RaftJudgesTest.broken;
import static io.flotilla.bench.simulation.judge.RaftJudgesTest.holds;
import static io.flotilla.bench.simulation.judge.Stage.GROUP;
import static io.flotilla.bench.simulation.judge.Stage.OTHER;
import static io.flotilla.bench.simulation.judge.Stage.shard;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.judge.Stage.Actor;
import io.flotilla.raft.GroupStatus.Role;
import io.flotilla.shardctrler.command.MoveStats;
import io.flotilla.shardctrler.state.Move;
import io.flotilla.shardkv.rules.command.PieceCursor;
import io.flotilla.shardkv.rules.state.Phase;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.store.row.Namespace;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Shows the judges of running moves invalid and valid states. */
final class RunningMoveJudgesTest {
  private static final long MOVE = 9;

  private final Truth truth = new Truth();
  private final Actor source = new Actor(1, GROUP).logged(1, 1, 1, 1, 1, 1);
  private final Actor target = new Actor(2, OTHER).logged(1, 1, 1, 1, 1, 1);
  private long applied;

  @Test
  void aRowThatDiffersFromWhatTheCursorClaimsIsNoticed() {
    truth.listen(new ExactCopy());
    source.holding("a", 1).holding("b", 2).holding("c", 3);
    is(source, shard(Phase.EXPORTING, 2, 1, MOVE, 3));

    target.holding("a", 1).holding("b", 2);
    holds(() -> is(target, staging("b", 3)));
    broken("exact copy", () -> is(target.without("a"), staging("b", 4)));
    broken("exact copy", () -> is(target.holding("a", 2), staging("b", 5)));
  }

  @Test
  void aRowBehindTheCursorIsNoticed() {
    truth.listen(new ExactCopy());
    source.holding("a", 1).holding("b", 2);
    is(source, shard(Phase.EXPORTING, 2, 1, MOVE, 2));

    broken("exact copy", () -> is(target.holding("a", 1).holding("b", 2), staging("a", 2)));
  }

  @Test
  void aDeletionForgottenOnTheWayIsNoticed() {
    truth.listen(new ExactCopy());
    is(source.holding("a", 1).holding("b", 2), shard(Phase.EXPORTING, 2, 1, MOVE, 2));
    is(source.without("a"), shard(Phase.EXPORTING, 2, 1, MOVE, 3));

    holds(() -> is(target.holding("a", 1).holding("b", 2), staging("b", 2)));
    broken("exact copy", () -> is(target, staging("b", 3)));
  }

  @Test
  void aChangeThatIsStillToComeMayBeMissing() {
    truth.listen(new ExactCopy());
    is(source.holding("a", 1), shard(Phase.EXPORTING, 2, 1, MOVE, 1));
    is(source.holding("a", 2), shard(Phase.EXPORTING, 2, 1, MOVE, 2));

    holds(() -> is(target.holding("a", 1), staging("a", 1)));
  }

  @Test
  void aDecisionThatCannotBeCarriedOutIsNoticed() {
    ShardState incomplete = shard(Phase.STAGING, 2, 2, MOVE, 0);
    holds(() -> MoveCanFinish.check(OTHER, move(Move.Phase.COPY), incomplete));
    broken(
        "move can finish",
        () -> MoveCanFinish.check(OTHER, move(Move.Phase.COMMITTED), incomplete));

    ShardState gone = shard(Phase.ABSENT, 2, 0, MOVE, 0);
    holds(() -> MoveCanFinish.check(GROUP, move(Move.Phase.COMMITTED), gone));
    holds(() -> MoveCanFinish.check(OTHER, move(Move.Phase.ABORTED), gone));
    broken("move can finish", () -> MoveCanFinish.check(GROUP, move(Move.Phase.ABORTED), gone));
  }

  @Test
  void rowsOfAShardThatHasGoneAreNoticed() {
    truth.listen(new NothingLeft());
    is(source.keeping(new Namespace(0, 1)), shard(Phase.SERVING, 1, 1, 0, 3));

    broken("nothing left", () -> is(source, shard(Phase.ABSENT, 2, 0, MOVE, 0)));
    holds(() -> is(target.keeping(), shard(Phase.ABSENT, 2, 0, MOVE, 0)));
    is(source.keeping(), shard(Phase.SERVING, 3, 3, 0, 3));
    broken("nothing left", () -> is(source, shard(Phase.ABSENT, 4, 0, MOVE, 3)));
  }

  @Test
  void aShardThatStopsWithoutAMoveIsNoticed() {
    truth.listen(new OtherShardsServe(truth));
    is(source, shard(Phase.SERVING, 1, 1, 0, 0));

    holds(() -> is(source, shard(Phase.SERVING, 3, 3, 0, 1)));
    broken("undisturbed", () -> is(source, shard(Phase.FROZEN, 3, 3, MOVE, 1)));
  }

  @ParameterizedTest
  @CsvSource({"EXPORTING, FROZEN", "STAGING, READY", "READY, SERVING", "FROZEN, ABSENT"})
  void aStepThatIsAppliedJustBeforeDamageCounts(Phase before, Phase after) {
    is(source, shard(before, 2, 1, MOVE, 0));
    is(source.stoppedAfter(2), shard(after, 2, 1, MOVE, 0));

    assertThat(truth.group(GROUP).shard(0).phase()).isEqualTo(after);
  }

  @Test
  void aWriteThatDamageMayHaveCutShortDoesNotCount() {
    ShardState whole = shard(Phase.SERVING, 1, 1, 0, 3);
    is(source, whole);
    is(source.stoppedAfter(2), shard(Phase.SERVING, 1, 1, 0, 4));
    is(source, shard(Phase.EXPORTING, 2, 1, MOVE, 4));

    assertThat(truth.group(GROUP).shard(0)).isEqualTo(whole);
  }

  @Test
  void aReplicaThatMeetsDamageWhileItCatchesUpTakesNothingBack() {
    is(source, shard(Phase.SERVING, 1, 1, 0, 0));
    is(source, shard(Phase.ABSENT, 2, 0, MOVE, 0));
    is(new Actor(2, GROUP).stoppedAfter(1), shard(Phase.SERVING, 1, 1, 0, 0));

    assertThat(truth.group(GROUP).shard(0).phase()).isEqualTo(Phase.ABSENT);
  }

  private void is(Actor replica, ShardState state) {
    replica.standing(state).becomes(truth, Role.LEADER, 1, 6, ++applied);
  }

  /** A staging shard with rows up to {@code after}, as of {@code counter} changes. */
  private static ShardState staging(String after, long counter) {
    ShardState state = shard(Phase.STAGING, 2, 2, MOVE, 0);
    ShardState.Transit transit = state.transit();
    ByteString cursor =
        new PieceCursor(PieceCursor.Stage.ROWS, ByteString.copyFromUtf8(after), counter).encode();
    return new ShardState(
        state.phase(),
        state.fence(),
        state.epoch(),
        state.rowEpoch(),
        new ShardState.Transit(
            transit.move(),
            transit.epoch(),
            transit.peer(),
            transit.peerIncarnation(),
            transit.reason(),
            transit.changes(),
            new ShardState.Carried(cursor, 0, 0)),
        state.tally(),
        state.forward());
  }

  private static Move move(Move.Phase phase) {
    return new Move(
        MOVE, 0, GROUP.gid(), 1, OTHER.gid(), 1, 2, phase, false, false, "", MoveStats.NONE);
  }
}
