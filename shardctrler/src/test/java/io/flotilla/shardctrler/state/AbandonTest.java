package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.shard.ShardEntry;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.Abandon;
import io.flotilla.shardctrler.command.CtrlCommand.Assign;
import io.flotilla.shardctrler.command.MoveStats;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** An abandoned group blocks nothing, and its old messages have no effect. */
final class AbandonTest {
  private final Controller controller = new Controller();

  @Test
  void shardsRestartInOtherGroupsAtHigherEpochs() {
    controller.join(1, 2, 3);
    controller.settle();
    TreeMap<Integer, Long> epochs = new TreeMap<>();
    for (int shard = 0; shard < Controller.SHARDS; shard++) {
      if (controller.entry(shard).owner() == 2) {
        epochs.put(shard, controller.entry(shard).epoch());
      }
    }
    abandon(2);
    assertThat(controller.state().map().groups()).containsOnlyKeys(1, 3);
    epochs.forEach((shard, epoch) -> {
      ShardEntry entry = controller.entry(shard);
      assertThat(entry.owner()).isZero();
      assertThat(entry.target()).isIn(1, 3);
      assertThat(entry.epoch()).isGreaterThan(epoch);
    });
    controller.settle();
    assertThat(controller.owners()).containsOnly(1, 3);
  }

  @Test
  void movesOfTheAbandonedGroupFinish() {
    for (boolean isSource : new boolean[] {true, false}) {
      for (boolean isCommitted : new boolean[] {true, false}) {
        Controller one = new Controller();
        one.join(1, 2);
        one.settle();
        int from = one.entry(0).owner();
        int to = 3 - from;
        one.changed(new Assign(0, to));
        one.start(0);
        if (isCommitted) {
          one.commitAll();
        }
        int lost = isSource ? from : to;
        one.changed(new Abandon(lost, "both nodes burnt"));
        assertThat(one.entry(0).owner()).isEqualTo(isCommitted == isSource ? 3 - lost : 0);
        one.settle();
        assertThat(one.owners()).containsOnly(3 - lost);
      }
    }
  }

  @Test
  void withoutAnyGroupTheShardsWaitForOne() {
    controller.join(1);
    controller.settle();
    abandon(1);
    assertThat(controller.owners()).containsOnly(0);
    assertThat(controller.targets()).containsOnly(0);
    controller.join(1);
    controller.settle();
    assertThat(controller.owners()).containsOnly(1);
    assertThat(controller.state().map().groups().get(1).incarnation()).isEqualTo(2);
  }

  @Test // group 1 waits only for acknowledgements of group 2
  void leavingGroupDoesNotWaitForAnAbandonedOne() {
    controller.join(1, 2);
    controller.settle();
    controller.leave(1);
    controller.changed(
        new CtrlCommand.StartMoves(IntStream.range(0, Controller.SHARDS).boxed().toList()));
    controller.commitAll();
    for (Move move : controller.state().moves()) {
      controller.changed(
          new CtrlCommand.Acknowledge(
              List.of(
                  new CtrlCommand.Ack(move.id(), false, move.fromIncarnation(), MoveStats.NONE))));
    }
    abandon(2);
    assertThat(controller.state().map().groups()).isEmpty();
    controller.join(1);
    controller.settle();
    assertThat(controller.owners()).containsOnly(1);
  }

  @Test
  void abandonIsIdempotentAndRefusesUnknownGroups() {
    controller.join(1, 2);
    controller.settle();
    abandon(2);
    long version = controller.state().map().version();
    abandon(2);
    assertThat(controller.state().map().version()).isEqualTo(version);
    assertThat(controller.refused(new Abandon(9, ""))).isEqualTo("there is no group 9");
  }

  private void abandon(int gid) {
    controller.changed(new Abandon(gid, "its nodes burnt"));
  }
}
