package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.NewGroup;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.shardctrler.command.PlacementCommand;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class PlacementRulesTest {
  private static final int GID = PlacementState.FIRST_GID;

  private final Controller controller = new Controller();

  @Test
  void firstLevelIgnoresHostsAsRelease010Does() {
    controller.join(9);
    ByteString before = controller.machine.encode();
    setHost(4, "n2");
    assertThat(controller.machine.encode()).isEqualTo(before);

    controller.changed(new CtrlCommand.Drain(1, true));
    assertThat(live(9).to()).isEqualTo(4);
  }

  @Test
  void drainAvoidsTheHostOfAnotherReplica() {
    raiseLevel();
    controller.join(9);
    setHost(4, "N2");
    controller.changed(new CtrlCommand.Drain(1, true));
    assertThat(live(9).to()).isEqualTo(5);
  }

  @Test
  void replaceOntoASharedHostIsRefusedWithPlacementAndWarnedOfWithout() {
    enable(1, 2, 3);
    setHost(4, "n2");
    CtrlCommand replace = new CtrlCommand.Replace(GID, 1, 4);
    assertThat(controller.refused(replace)).contains("shares a host or zone", "use node 5");

    change(new PlacementCommand.Disable());
    assertThat(((CtrlResult.Changed) controller.apply(replace)).warnings()).hasSize(1);
  }

  @Test
  void repeatedInitLeavesAnExistingClusterManual() {
    controller.join(1);
    raiseLevel();
    change(new PlacementCommand.Enable(3, true));
    assertThat(controller.refused(new PlacementCommand.PlaceReplica(1, 2, 9).entry()))
        .contains("turned off");
  }

  @Test
  void newGroupTakesNoShardThatAnOperatorPlaced() {
    enable(1, 2, 3);
    controller.changed(new CtrlCommand.Pin(15, true));
    controller.changed(new CtrlCommand.Assign(14, GID));
    change(new PlacementCommand.AddGroups(List.of(Controller.group(GID + 1))));

    assertThat(controller.targets()).endsWith(GID, GID).filteredOn(gid -> gid == GID).hasSize(8);
  }

  @ParameterizedTest(name = "level {0}")
  @ValueSource(ints = {FeatureLevel.FLOOR - 1, FeatureLevel.FLOOR})
  void fromLevelSevenAPlanOverrulesNeitherAMoveByHandNorACancel(int level) {
    enable(1, 2, 3);
    controller.changed(
        new CtrlCommand.RaiseLevel(level, List.copyOf(controller.state().nodes().keySet())));
    change(new PlacementCommand.AddGroups(List.of(Controller.group(GID + 1))));
    controller.changed(new CtrlCommand.Cancel(controller.start(15).id()));
    controller.settle();
    controller.changed(new CtrlCommand.Assign(0, GID));

    controller.changed(
        new CtrlCommand.AssignAll(
            List.of(new CtrlCommand.Assign(0, GID + 1), new CtrlCommand.Assign(15, GID + 1))));

    int expected = level == FeatureLevel.FLOOR ? GID : GID + 1;
    assertThat(controller.targets()).startsWith(expected).endsWith(expected);
  }

  @Test
  void givenUpGrowthEndsAndAFullGroupDoesNotGrow() {
    enable(1, 2);
    change(new PlacementCommand.PlaceReplica(GID, 0, 3));
    controller.changed(new CtrlCommand.GiveUp(live(GID).id(), "late"));
    controller.changed(new CtrlCommand.Settle(live(GID).id(), List.of(1, 2)));
    change(new PlacementCommand.PlaceReplica(GID, 0, 4));
    controller.changed(new CtrlCommand.Settle(live(GID).id(), List.of(1, 2, live(GID).coming())));

    controller.refused(new PlacementCommand.PlaceReplica(GID, 0, 5).entry());
    assertThat(controller.state().group(GID).orElseThrow().nodeIds()).containsExactly(1, 2, 4);
  }

  @Test
  void drainCountsOnTheNodeThatACopyFrees() {
    enable(1, 2, 3);
    List.copyOf(controller.state().nodes().keySet()).stream()
        .filter(node -> node > 4)
        .forEach(node -> change(new PlacementCommand.ForgetNode(node)));
    change(new PlacementCommand.PlaceReplica(GID, 2, 4));
    controller.changed(new CtrlCommand.Drain(1, true));
    controller.changed(new CtrlCommand.Drain(1, false));
    controller.changed(new CtrlCommand.Drain(2, true));
    assertThat(controller.refused(new CtrlCommand.Drain(1, true))).contains("add a node first");
  }

  @Test
  void enablingDuringACopyKeepsTheReplicationFactor() {
    raiseLevel();
    controller.join(9);
    controller.changed(new CtrlCommand.Drain(1, true));
    change(new PlacementCommand.Enable(0, false));
    assertThat(PlacementRules.replicasWanted(controller.state())).isEqualTo(3);
  }

  @Test
  void onlyAKnownNodeWithoutReplicasIsForgotten() {
    enable(1, 2, 3);
    assertThat(controller.refused(new PlacementCommand.ForgetNode(1).entry()))
        .contains("'ctl drain 1 --wait'");
    change(new PlacementCommand.ForgetNode(4));
    assertThat(controller.refused(new PlacementCommand.ForgetNode(4).entry()))
        .contains("there is no node 4");
  }

  @Test
  void checkpointKeepsThePlacementState() {
    enable(1, 2, 3);
    setHost(4, "rack");
    controller.changed(new CtrlCommand.Assign(14, GID));
    change(new PlacementCommand.KeepLeader(GID, 2));
    controller.join(5);
    controller.changed(
        new CtrlCommand.Register(
            new NodeAddress(1, 77, "n1:1", "n1:2"), "", true, FeatureLevel.LATEST, "", 0));
    change(new PlacementCommand.PlaceReplica(GID, 1, 4));
    PlacementState before = controller.state().placement();

    controller.machine.decode(controller.machine.encode());
    assertThat(controller.state().placement()).usingRecursiveComparison().isEqualTo(before);
  }

  private void enable(Integer... nodes) {
    raiseLevel();
    change(new PlacementCommand.Enable(3, true));
    change(new PlacementCommand.AddGroups(List.of(new NewGroup(GID, List.of(nodes)))));
    controller.settle();
  }

  private void raiseLevel() {
    controller.changed(
        new CtrlCommand.RaiseLevel(2, List.copyOf(controller.state().nodes().keySet())));
  }

  private void setHost(int node, String host) {
    controller.changed(new CtrlCommand.Register(Controller.address(node), "", true, 2, host, 0));
  }

  private void change(PlacementCommand command) {
    controller.changed(command.entry());
  }

  private Replacement live(int gid) {
    return controller.state().replacements().live().get(gid);
  }
}
