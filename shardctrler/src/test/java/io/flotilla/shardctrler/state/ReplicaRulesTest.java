package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.shardctrler.command.CtrlCommand.Cancel;
import io.flotilla.shardctrler.command.CtrlCommand.Drain;
import io.flotilla.shardctrler.command.CtrlCommand.Found;
import io.flotilla.shardctrler.command.CtrlCommand.GiveUp;
import io.flotilla.shardctrler.command.CtrlCommand.Join;
import io.flotilla.shardctrler.command.CtrlCommand.NewGroup;
import io.flotilla.shardctrler.command.CtrlCommand.Register;
import io.flotilla.shardctrler.command.CtrlCommand.Replace;
import io.flotilla.shardctrler.command.CtrlCommand.Settle;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Replicas are replaced one at a time, and the group decides when a replacement is complete. */
final class ReplicaRulesTest {
  private final Controller controller = new Controller();

  ReplicaRulesTest() {
    join(1, 1, 2, 3);
  }

  @Test
  void newReplicaEntersTheMapBeforeTheOldOneLeaves() {
    controller.changed(new Replace(1, 3, 4));
    assertThat(nodes(1)).containsExactly(1, 2, 3, 4);
    Replacement live = live(1);
    settle(live, 1, 2, 3);
    assertThat(nodes(1)).as("the group has not begun yet").containsExactly(1, 2, 3, 4);
    settle(live, 1, 2, live.coming());
    assertThat(nodes(1)).containsExactly(1, 2, 4);
    assertThat(controller.state().replacements().live()).isEmpty();
    settle(live, 1, 2, 3);
    assertThat(nodes(1)).as("what is over stays so").containsExactly(1, 2, 4);
  }

  @Test
  void foundersNeverChangeAndReplicaNumbersAreNotReused() {
    replace(1, 3, 4);
    replace(1, 4, 3);
    replace(1, 3, 4);
    GroupMembers group = controller.state().map().groups().get(1);
    assertThat(group.founders()).containsExactly(1, 2, 3);
    assertThat(group.replicas()).containsExactly(1, 2, ReplicaNumber.of(4, 3));
  }

  @Test
  void cancelledReplicaStaysInTheMapUntilTheGroupDecides() {
    controller.changed(new Replace(1, 3, 4));
    Replacement live = live(1);
    controller.changed(new Cancel(live.id()));
    assertThat(nodes(1)).containsExactly(1, 2, 3, 4);
    settle(live, 1, 2, 3);
    assertThat(nodes(1)).containsExactly(1, 2, 3);

    controller.changed(new Replace(1, 3, 4));
    Replacement late = live(1);
    controller.changed(new GiveUp(late.id(), "too slow"));
    settle(late, 1, 2, late.coming());
    assertThat(nodes(1)).as("it was in already").containsExactly(1, 2, 4);
    assertThat(controller.refused(new Cancel(late.id()))).contains("has finished");
    assertThat(controller.state().replacements().ended())
        .extracting(Replacement::isGivenUp)
        .containsExactly(true, false);
  }

  @Test
  void replacementCannotBeRepeatedDuringItsRollback() {
    controller.changed(new Replace(1, 3, 4));
    Replacement live = live(1);
    controller.changed(new Cancel(live.id()));
    assertThat(controller.refused(new Replace(1, 3, 4))).contains("is being given up");
    settle(live, 1, 2, 3);
    controller.changed(new Replace(1, 3, 4));
    assertThat(live(1).isGivenUp()).isFalse();
  }

  @Test
  void wipedNodeGetsNewReplicasInEveryGroup() {
    join(2, 2, 3, 4);
    NodeAddress wiped = new NodeAddress(3, 777, "n3:1", "n3:2");
    controller.changed(new Register(wiped, "", true, FeatureLevel.LATEST, "", 0));
    for (int gid = 1; gid <= 2; gid++) {
      GroupMembers group = controller.state().map().groups().get(gid);
      assertThat(group.nodes()).contains(wiped, new NodeAddress(3, 103, "n3:1", ""));
      assertThat(live(gid).isOfLostDisk()).isTrue();
      assertThat(controller.refused(new Cancel(live(gid).id()))).contains("has lost");
      settleAsWanted(gid);
      assertThat(controller.state().map().groups().get(gid).replicaOn(wiped)).isPresent();
      assertThat(nodes(gid)).hasSize(3);
    }
  }

  @Test
  void lastRegisteredDiskWins() {
    controller.changed(
        new Register(
            new NodeAddress(3, 777, "n3:1", "n3:2"), "", true, FeatureLevel.LATEST, "", 0));
    controller.changed(new Register(Controller.address(3), "", true, FeatureLevel.LATEST, "", 0));
    settle(live(1), 1, 2, 3);
    assertThat(controller.state().map().groups().get(1).replicas()).containsExactly(1, 2, 3);
    assertThat(controller.state().map().groups().get(1).nodes()).contains(Controller.address(3));
    assertThat(controller.state().replacements().live()).isEmpty();
  }

  @Test
  void aDrainedNodeIsEmptiedAndStaysEmpty() {
    join(2, 1, 4, 5);
    controller.changed(new Drain(1, true));
    assertThat(live(1).to()).as("the emptiest").isEqualTo(6);
    settleAsWanted(1);
    settleAsWanted(2);
    assertThat(nodes(1)).doesNotContain(1);
    assertThat(nodes(2)).doesNotContain(1);
    assertThat(controller.refused(new Replace(1, 2, 1))).contains("being drained");
    assertThat(controller.refused(new Join(List.of(new NewGroup(3, List.of(1))), false)))
        .contains("being drained");
    controller.changed(new Drain(1, false));
    controller.changed(new Replace(1, 2, 1));
  }

  @Test
  void replicasPreferDifferentZones() {
    List<String> zones =
        List.of("north", "south", "south", "south", "north", "north", "west", "north", "north");
    for (int node = 1; node <= zones.size(); node++) {
      controller.changed(
          new Register(Controller.address(node), zones.get(node - 1), true, 1, "", 0));
    }
    controller.changed(new Drain(3, true));
    assertThat(live(1).to()).as("neither with node 1 nor with node 2").isEqualTo(7);
  }

  @Test
  void controllerOnlyNodesGetNoDataReplicas() {
    for (int node = 4; node <= Controller.NODES; node++) {
      controller.changed(new Register(Controller.address(node), "", false, 1, "", 0));
    }
    assertThat(controller.refused(new Drain(1, true))).contains("group 1 has nowhere to go");
    assertThat(controller.refused(new Replace(1, 1, 4))).contains("node 4 holds no data");
    assertThat(controller.refused(new Join(List.of(new NewGroup(2, List.of(4))), false)))
        .contains("node 4 holds no data");
    controller.changed(new Register(Controller.address(5), "", true, 1, "", 0));
    controller.changed(new Drain(1, true));
    assertThat(live(1).to()).isEqualTo(5);
  }

  @Test
  void failedTargetIsChosenLastNextTime() {
    controller.changed(new Drain(1, true));
    Replacement first = live(1);
    controller.changed(new GiveUp(first.id(), "silent"));
    settle(first, 1, 2, 3);
    assertThat(live(1).to()).isNotEqualTo(first.to()).isNotEqualTo(1);
  }

  @Test
  void invalidCommandsChangeNothing() {
    assertThat(controller.refused(new Replace(9, 1, 4))).contains("no group 9");
    assertThat(controller.refused(new Replace(1, 4, 5))).contains("node 4 has no replica");
    assertThat(controller.refused(new Replace(1, 1, 2))).contains("node 2 has a replica");
    assertThat(controller.refused(new Replace(1, 1, 1))).contains("node 1 has a replica");
    assertThat(controller.refused(new Replace(1, 1, 77))).contains("77 has never registered");
    assertThat(controller.refused(new Drain(77, true))).contains("77 has never registered");
    controller.changed(new Replace(1, 1, 4));
    controller.changed(new Replace(1, 1, 4));
    assertThat(controller.refused(new Replace(1, 2, 5))).contains("wait for it or cancel");
    join(2, 1, 2, 3, 4, 5, 6, 7, 8, 9);
    assertThat(controller.refused(new Drain(1, true))).contains("group 2 has nowhere to go");
  }

  @Test
  void controllerReplicasAreReplacedLikeAnyOthers() {
    assertThat(controller.refused(new Replace(0, 1, 4))).contains("no group 0");
    found();
    long map = controller.state().map().version();
    assertThat(controller.refused(new Replace(0, 4, 5))).contains("no replica of the controller");
    controller.changed(new Replace(0, 3, 4));
    assertThat(holders()).as("nobody goes before somebody has come").containsExactly(1, 2, 3, 4);
    settle(live(0), 1, 2, live(0).coming());
    assertThat(holders()).containsExactly(1, 2, 4);
    controller.changed(new Drain(1, true));
    settle(live(0), 2, ReplicaNumber.of(4, 1), live(0).coming());
    assertThat(holders()).doesNotContain(1).hasSize(3);
    assertThat(controller.state().map(map).orElseThrow().groups()).doesNotContainKey(0);
  }

  @Test
  void onlyTheFirstFoundCommandCounts() {
    found();
    controller.changed(new Replace(0, 3, 4));
    settle(live(0), 1, 2, live(0).coming());
    Seats seats = controller.state().seats().orElseThrow();
    found();
    assertThat(controller.state().seats()).contains(seats);
  }

  @Test
  void wipedControllerNodeGetsANewSeatImmediately() {
    found();
    Seats before = controller.state().seats().orElseThrow();
    NodeAddress wiped = new NodeAddress(3, 777, "n3:1", "n3:2");
    controller.changed(new Register(wiped, "", true, FeatureLevel.LATEST, "", 0));
    Seats after = controller.state().seats().orElseThrow();
    assertThat(after.version()).isGreaterThan(before.version());
    assertThat(after.members().replicaOn(wiped)).hasValue(ReplicaNumber.of(3, 1));
  }

  private void found() {
    List<NodeAddress> nodes =
        List.of(Controller.address(1), Controller.address(2), Controller.address(3));
    controller.changed(new Found(nodes, List.of(1, 2, 3)));
  }

  private List<Integer> holders() {
    return controller.state().seats().orElseThrow().members().nodeIds();
  }

  @Test
  void removingAGroupDropsItsReplacement() {
    join(2, 4, 5, 6);
    controller.settle();
    controller.changed(new Replace(1, 1, 4));
    controller.leave(1);
    controller.settle();
    assertThat(controller.state().replacements().live()).isEmpty();
    join(1, 1, 2, 3);
    assertThat(controller.state().map().groups().get(1).replicas()).containsExactly(1, 2, 3);
  }

  private void replace(int gid, int from, int to) {
    controller.changed(new Replace(gid, from, to));
    settleAsWanted(gid);
  }

  /** Reports the requested voters as committed. */
  private void settleAsWanted(int gid) {
    Replacement live = live(gid);
    List<Integer> voters =
        controller.state().map().groups().get(gid).replicas().stream()
            .filter(replica -> replica != live.leaving())
            .toList();
    controller.changed(new Settle(live.id(), voters));
  }

  private void settle(Replacement replacement, Integer... voters) {
    controller.changed(new Settle(replacement.id(), List.of(voters)));
  }

  private void join(int gid, Integer... nodes) {
    controller.changed(new Join(List.of(new NewGroup(gid, List.of(nodes))), false));
  }

  private Replacement live(int gid) {
    return controller.state().replacements().live().get(gid);
  }

  private List<Integer> nodes(int gid) {
    return controller.state().map().groups().get(gid).nodes().stream()
        .map(NodeAddress::node)
        .toList();
  }
}
