package io.flotilla.shardctrler.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.FeatureLevel;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.v1.SiteRecord;
import org.junit.jupiter.api.Test;

/** The records about other sites outlive the log that has brought them. */
final class OtherSitesStateTest {
  private static final SiteRecord WEST =
      SiteRecord.newBuilder()
          .setCluster("west")
          .setRelation(SiteRecord.Relation.STANDBY)
          .setMomentMs(7)
          .build();

  private final ControllerMachine noted = machine();
  private final ControllerMachine fresh = machine();

  OtherSitesStateTest() {
    noted.apply(CommandCodec.encode(new CtrlCommand.RecordSite(WEST)));
  }

  @Test
  void aCheckpointHoldsThem() {
    fresh.decode(noted.encode());
    assertThat(fresh.state().sites().all()).containsExactly(WEST);
  }

  @Test
  void aRebuildTakesThemFromASurvivingReplica() {
    OperatorSettings.restore(OperatorSettings.of(noted.state()), fresh.state());
    assertThat(fresh.state().sites().all()).containsExactly(WEST);
  }

  private static ControllerMachine machine() {
    return new ControllerMachine("east", 4, FeatureLevel.LATEST);
  }
}
