package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlResult;
import io.flotilla.v1.Grant;
import io.flotilla.v1.UserChange;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LevelRulesTest {
  @Test
  void levelStaysIfAnOldNodeGotAReplicaAfterTheSurvey() {
    Controller controller = new Controller();
    controller.join(9);
    CtrlCommand raise = new CtrlCommand.RaiseLevel(FeatureLevel.LATEST, List.of(1, 2, 3));
    controller.changed(new CtrlCommand.Replace(9, 1, 4));

    assertThat(controller.refused(raise)).contains("node 4 runs a release that is too old");
    assertThat(controller.state().featureLevel()).isEqualTo(FeatureLevel.FIRST);
  }

  @Test
  void aCurrentNodeThatTheRiseLeftOutIsNotTakenForAnOldOne() {
    Controller controller = new Controller();
    controller.changed(
        new CtrlCommand.Register(Controller.address(5), "", true, FeatureLevel.FLOOR - 1, "", 0));

    controller.changed(new CtrlCommand.RaiseLevel(FeatureLevel.LATEST, List.of(1, 2, 3)));

    assertThat(List.of(3, 4, 5))
        .filteredOn(node -> LevelRules.hasMissedRise(controller.state(), node))
        .containsExactly(4);
  }

  @Test
  void removedNamesAreStoredOnlyAtTheFifthLevel() {
    Controller controller = new Controller();
    List<Integer> nodes = List.copyOf(controller.state().nodes().keySet());
    UserChange.Builder add = UserChange.newBuilder().setName("root");
    add.getAddBuilder().addGrantsBuilder().setRole(Grant.Role.ADMIN);
    UserChange.Builder remove = UserChange.newBuilder().setName("ada").setRemove(true);
    controller.changed(new CtrlCommand.RaiseLevel(ReplayedLevels.REMOVED_USER_NAMES - 1, nodes));
    warnings(controller, add);
    warnings(controller, add.setName("ada"));

    assertThat(warnings(controller, remove)).contains("log in again");
    assertThat(controller.state().users().listing().getRemovedNamesList()).isEmpty();
    assertThat(warnings(controller, add)).isEmpty();

    controller.changed(new CtrlCommand.RaiseLevel(ReplayedLevels.REMOVED_USER_NAMES, nodes));
    assertThat(warnings(controller, remove)).isEmpty();
    assertThat(warnings(controller, add)).contains("are rejected", "--allow-certificates");
  }

  private static String warnings(Controller controller, UserChange.Builder change) {
    CtrlResult result = controller.apply(new CtrlCommand.ChangeUser(change.build(), false));
    return String.join("\n", ((CtrlResult.Changed) result).warnings());
  }
}
