package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.Drain;
import io.flotilla.shardctrler.command.CtrlCommand.Join;
import io.flotilla.shardctrler.command.CtrlCommand.NewGroup;
import io.flotilla.shardctrler.command.CtrlCommand.Replace;
import io.flotilla.shardctrler.command.PlacementCommand;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes 1, 4 and 7 run in one process, and so do 2, 5 and 8, and 3, 6 and 9. */
final class SiblingRulesTest {
  private final Controller controller = new Controller();

  @Test
  void belowLevelFourTheProcessLeavesNoTraceInTheState() {
    raiseLevel(3);
    var before = controller.machine.encode();

    registerSiblings();

    assertThat(controller.machine.encode()).isEqualTo(before);
  }

  @Test
  void noCommandPutsTwoReplicasIntoOneProcess() {
    form();

    assertThat(controller.refused(join(2, 1, 2, 4))).contains("two nodes of one process");
    assertThat(controller.refused(new Replace(1, 1, 5))).contains("node 5 runs in one process");
    controller.changed(new Replace(1, 1, 4));
  }

  @Test
  void aDrainedSiblingLeavesItsReplicasToItsProcess() {
    form();
    controller.changed(join(2, 4, 2, 3));

    controller.changed(new Drain(4, true));

    assertThat(controller.state().replacements().drained()).containsExactly(4);
    assertThat(controller.state().replacements().live().get(2).to()).isEqualTo(7);
  }

  @Test
  void theFirstNodeDrainsItsWholeProcessIfAnotherCanTakeOver() {
    form();
    assertThat(controller.refused(new Drain(1, true))).contains("has nowhere to go");

    register(10, 0);
    controller.changed(new Drain(1, true));
    register(11, 1);

    assertThat(controller.state().replacements().drained()).containsExactly(1, 4, 7, 11);
    assertThat(controller.state().replacements().live().get(1).to()).isEqualTo(10);
    controller.changed(new Drain(1, false));
    assertThat(controller.state().replacements().drained()).isEmpty();
  }

  @Test
  void aProcessIsForgottenAsAWholeOnceItIsEmpty() {
    raiseLevel(4);
    registerSiblings();
    controller.changed(join(1, 4));

    assertThat(controller.refused(new PlacementCommand.ForgetNode(1).entry()))
        .contains("still has replicas");
    controller.changed(new PlacementCommand.ForgetNode(2).entry());

    assertThat(controller.state().nodes()).containsOnlyKeys(1, 3, 4, 6, 7, 9);
  }

  @Test
  void aCheckpointKeepsTheProcesses() throws Exception {
    form();

    assertThat(StateCodec.decode(controller.machine.encode(), Controller.SHARDS).processOf(8))
        .isEqualTo(2);
  }

  private void form() {
    raiseLevel(4);
    registerSiblings();
    controller.changed(join(1, 1, 2, 3));
  }

  private void raiseLevel(int level) {
    controller.changed(
        new CtrlCommand.RaiseLevel(level, List.copyOf(controller.state().nodes().keySet())));
  }

  private void registerSiblings() {
    for (int node = 4; node <= Controller.NODES; node++) {
      register(node, 1 + (node - 1) % 3);
    }
  }

  private void register(int node, int process) {
    controller.changed(
        new CtrlCommand.Register(Controller.address(node), "", true, 4, "", process));
  }

  private static Join join(int gid, Integer... nodes) {
    return new Join(List.of(new NewGroup(gid, List.of(nodes))), false);
  }
}
