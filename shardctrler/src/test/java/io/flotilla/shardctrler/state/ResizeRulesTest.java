package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.PlacementCommand;
import io.flotilla.v1.SteerPlacementRequest;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The rules of feature level 7, in a cluster that has come from level 6 with five replicas. */
final class ResizeRulesTest {
  private final Controller controller = new Controller();

  @BeforeEach
  void createGroup() {
    raise(controller, FeatureLevel.FLOOR - 1);
    controller.changed(
        new CtrlCommand.Join(List.of(new CtrlCommand.NewGroup(1, List.of(1, 2, 3, 4, 5))), false));
  }

  @Test
  void onlyANewClusterFollowsLoadFully() {
    Controller young = new Controller();
    raise(young, FeatureLevel.FLOOR);
    upgrade();

    assertThat(young.state().placement().followLoad()).isEqualTo(FollowLoad.ALL);
    assertThat(controller.state().placement().followLoad()).isEqualTo(FollowLoad.LEADERS);
  }

  @Test
  void replicaIsRemovedOnlyByOrderAndNotBelowTheFactor() {
    change(new PlacementCommand.Enable(4, false));
    upgrade();
    controller.refused(removalOf(5));

    change(new PlacementCommand.Shrink(4));
    controller.changed(removalOf(5));
    controller.refused(removalOf(4));
    settle(1, 2, 3, 4, 5);
    assertThat(nodes()).as("a voter keeps its files").contains(5);
    settle(1, 2, 3, 4);

    assertThat(nodes()).containsExactly(1, 2, 3, 4);
    controller.refused(removalOf(4));
  }

  @Test
  void higherFactorRollsARemovalBack() {
    upgrade();
    change(new PlacementCommand.Enable(5, false));
    change(new PlacementCommand.Shrink(3));
    controller.changed(removalOf(5));

    change(new PlacementCommand.Enable(5, false));
    settle(1, 2, 3, 4, 5);

    assertThat(controller.state().replacements().live()).isEmpty();
    assertThat(nodes()).hasSize(5);
  }

  @Test
  void undoAtLevelSixKeepsTheCopyAsOlderReplicasDoAndSaysSo() {
    controller.changed(new CtrlCommand.Drain(5, true));

    assertThat(controller.apply(new CtrlCommand.Drain(5, false))).asString().contains("ctl cancel");
    assertThat(live().isGivenUp()).isFalse();
  }

  @Test
  void drainDoesNotWithdrawTheRefillOfALostDisk() {
    upgrade();
    NodeAddress wiped = new NodeAddress(5, 999, "n5:1", "n5:2");
    controller.changed(new CtrlCommand.Register(wiped, "", true, FeatureLevel.LATEST, "", 0));

    controller.changed(new CtrlCommand.Drain(5, true));

    assertThat(live().isOfLostDisk()).isTrue();
    assertThat(live().isGivenUp()).isFalse();
  }

  @Test
  void cancelSaysHowToKeepTheCopyStopped() {
    controller.changed(new CtrlCommand.Drain(5, true));

    assertThat(controller.apply(new CtrlCommand.Cancel(live().id())))
        .asString()
        .contains("'ctl drain 5 --undo'");
  }

  @Test
  void pauseHoldsADrainWhilePlacementIsOff() {
    upgrade();
    controller.changed(new CtrlCommand.Drain(5, true));

    controller.changed(steer(SteerPlacementRequest.newBuilder().setPaused(true)));
    settle(1, 2, 3, 4, 5);
    assertThat(controller.state().replacements().live()).isEmpty();

    controller.changed(steer(SteerPlacementRequest.newBuilder().setPaused(false)));
    assertThat(live().from()).isEqualTo(5);
  }

  @Test
  void badOrdersChangeNothing() {
    upgrade();
    assertThat(controller.refused(new PlacementCommand.Shrink(3).entry())).contains("enable");
    change(new PlacementCommand.Enable(5, false));
    controller.refused(new PlacementCommand.Shrink(0).entry());
    controller.refused(new PlacementCommand.Shrink(6).entry());
    controller.refused(new CtrlCommand.Replace(1, 5, 0));
    controller.refused(new CtrlCommand.Drain(List.of(5, 77), true));
    // Both replicas would count on node 9.
    controller.refused(new CtrlCommand.Drain(List.of(4, 5, 6, 7, 8), true));
    controller.refused(steer(SteerPlacementRequest.newBuilder().setPaused(true).setCopyRate(-1)));
    controller.refused(steer(SteerPlacementRequest.newBuilder().setFollowLoad("")));
  }

  @Test
  void checkpointKeepsTheSettings() {
    upgrade();
    change(new PlacementCommand.Enable(5, false));
    change(new PlacementCommand.Shrink(3));
    controller.changed(
        steer(
            SteerPlacementRequest.newBuilder()
                .setPaused(true)
                .setFollowLoad("off")
                .setCopyRate(1 << 20)));

    assertThat(ControllerMachine.copyOf(controller.state()).state().placement())
        .usingRecursiveComparison()
        .isEqualTo(controller.state().placement());
  }

  private void upgrade() {
    raise(controller, FeatureLevel.FLOOR);
  }

  private static void raise(Controller cluster, int level) {
    cluster.changed(
        new CtrlCommand.RaiseLevel(level, List.copyOf(cluster.state().nodes().keySet())));
  }

  private static CtrlCommand steer(SteerPlacementRequest.Builder settings) {
    return new PlacementCommand.Steer(settings.build()).entry();
  }

  private static CtrlCommand removalOf(int node) {
    return new PlacementCommand.PlaceReplica(1, node, 0).entry();
  }

  private void change(PlacementCommand command) {
    controller.changed(command.entry());
  }

  private void settle(Integer... voters) {
    controller.changed(new CtrlCommand.Settle(live().id(), List.of(voters)));
  }

  private Replacement live() {
    return controller.state().replacements().live().get(1);
  }

  private List<Integer> nodes() {
    return controller.state().group(1).orElseThrow().nodeIds();
  }
}
