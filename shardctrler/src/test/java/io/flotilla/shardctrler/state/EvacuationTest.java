package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.internal.v1.EvacuateRequest;
import io.flotilla.internal.v1.LostGroup;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.PlacementCommand;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EvacuationTest {
  private final Controller controller = new Controller();

  @Test
  void worksOnTheFirstFeatureLevelAndSkipsGroupsThatDoNotServe() {
    controller.join(1, 2, 3);
    controller.settle();
    int ofThree = Collections.frequency(controller.owners(), 3);

    takeSteps(lost(1).addServing(2));
    controller.commitAll();
    takeSteps(lost(1).addServing(2));

    assertThat(controller.state().featureLevel()).isEqualTo(FeatureLevel.FIRST);
    assertThat(controller.owners()).doesNotContain(0, 1);
    assertThat(Collections.frequency(controller.targets(), 3)).isEqualTo(ofThree);
    assertThat(controller.state().moves())
        .isNotEmpty()
        .allMatch(move -> move.sourceAcked() && !move.targetAcked());
  }

  @Test
  void shardsThatNeverHadAnOwnerGoToAGroupThatServes() {
    controller.join(1);
    controller.start(0);
    controller.changed(
        new CtrlCommand.Join(List.of(Controller.group(2), Controller.group(3)), true));

    takeSteps(lost(1).addServing(2));
    controller.settle();

    assertThat(controller.owners()).containsOnly(2);
    assertThat(controller.state().group(1)).isEmpty();
  }

  @Test
  void aLaterIncarnationOfTheGroupIsLeftAlone() {
    controller.join(1, 2);
    controller.leave(1);
    controller.join(1);
    controller.settle();
    ByteString before = controller.machine.encode();

    takeSteps(lost(1).addServing(2));

    assertThat(controller.machine.encode()).isEqualTo(before);
  }

  @Test
  void aNewGroupIsCreatedOnceAndNotOnDrainedNodes() {
    controller.join(1);
    controller.settle();
    controller.changed(new CtrlCommand.Drain(5, true));

    takeSteps(lost(1).addAllSpare(List.of(5, 6, 7, 8, 9)));
    takeSteps(lost(1).addAllSpare(List.of(5, 6, 7, 8, 9)));

    assertThat(controller.state().map().groups()).containsOnlyKeys(1, 2);
    assertThat(controller.state().group(2).orElseThrow().nodeIds()).containsExactly(6, 7, 8);
    assertThat(controller.targets()).as("until the new group serves").containsOnly(1);
  }

  @Test
  void aShardThatWasMovedByHandLeavesALostGroupToo() {
    placeThreeGroups();
    controller.changed(new CtrlCommand.Assign(controller.owners().indexOf(2), 1));
    controller.settle();

    takeSteps(lost(1).addServing(2));

    assertThat(controller.targets()).doesNotContain(1);
  }

  @Test
  void whatLoadHasMovedBetweenTheOtherGroupsStays() {
    placeThreeGroups();
    while (controller.targets().contains(3)) {
      int shard = controller.targets().indexOf(3);
      controller.changed(new CtrlCommand.AssignAll(List.of(new CtrlCommand.Assign(shard, 2))));
    }
    controller.settle();
    List<Integer> expected = controller.owners().stream().map(gid -> gid == 1 ? 3 : gid).toList();

    takeSteps(lost(1).addServing(2).addServing(3));

    assertThat(controller.targets()).isEqualTo(expected);
  }

  private void placeThreeGroups() {
    List<Integer> nodes = List.copyOf(controller.state().nodes().keySet());
    controller.changed(new CtrlCommand.RaiseLevel(FeatureLevel.FLOOR, nodes));
    controller.join(1, 2, 3);
    controller.settle();
    controller.changed(new PlacementCommand.Enable(3, false).entry());
  }

  private static EvacuateRequest.Builder lost(int gid) {
    return EvacuateRequest.newBuilder()
        .addGroups(LostGroup.newBuilder().setGid(gid).setIncarnation(1));
  }

  private void takeSteps(EvacuateRequest.Builder request) {
    for (var step : Evacuation.STEPS) {
      step.apply(new Evacuation(controller.state(), request.build())).forEach(controller::changed);
    }
  }
}
