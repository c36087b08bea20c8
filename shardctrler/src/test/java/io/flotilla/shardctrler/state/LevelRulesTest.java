package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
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
}
