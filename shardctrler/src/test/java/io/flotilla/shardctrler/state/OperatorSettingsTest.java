package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.PlacementCommand;
import org.junit.jupiter.api.Test;

final class OperatorSettingsTest {
  private final Controller lost = new Controller();
  private final Controller rebuilt = new Controller();

  @Test
  void aSurvivorHandsOnPlacementPinsAndDrains() {
    lost.join(1);
    lost.settle();
    lost.changed(new PlacementCommand.Enable(5, false).entry());
    lost.changed(new CtrlCommand.Pin(2, true));
    lost.changed(new CtrlCommand.Drain(4, true));

    OperatorSettings.restore(OperatorSettings.of(lost.state()), rebuilt.state());
    assertThat(rebuilt.state().placement().isEnabled()).isTrue();
    assertThat(PlacementRules.replicasWanted(rebuilt.state())).isEqualTo(5);
    assertThat(rebuilt.state().pinned()).containsExactly(2);
    assertThat(rebuilt.state().replacements().drained()).containsExactly(4);
  }

  @Test
  void aSurvivorHandsOnNoShrinkBecauseItMayHaveMissedItsEnd() {
    lost.changed(new PlacementCommand.Enable(3, false).entry());
    lost.changed(new PlacementCommand.Shrink(1).entry());

    OperatorSettings.restore(OperatorSettings.of(lost.state()), rebuilt.state());

    assertThat(ReplicaGoals.of(rebuilt.state()).isShrinking()).isFalse();
  }

  @Test
  void withoutASurvivorPlacementIsOnIfItHasMadeAGroup() {
    lost.join(1);
    assertThat(OperatorSettings.guess(lost.state().map()).getPlacement().getEnabled()).isFalse();

    lost.join(PlacementState.FIRST_GID);
    OperatorSettings.restore(OperatorSettings.guess(lost.state().map()), rebuilt.state());
    assertThat(rebuilt.state().placement().isEnabled()).isTrue();
    assertThat(rebuilt.state().placement().isManual(1)).isTrue();
    assertThat(rebuilt.state().placement().isManual(PlacementState.FIRST_GID)).isFalse();
  }
}
