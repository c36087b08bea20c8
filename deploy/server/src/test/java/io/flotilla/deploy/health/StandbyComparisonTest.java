package io.flotilla.deploy.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.client.watch.WatchToken;
import io.flotilla.deploy.health.StandbyComparison.Finding;
import io.flotilla.deploy.health.StandbyComparison.Weight;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.internal.v1.ReplicasResponse;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.Purpose;
import io.flotilla.v1.ReservationResponse;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The choice between a forced recovery and a promotion, for a cluster of two shards. */
final class StandbyComparisonTest {
  private final ReplicaStatus.Builder survivor =
      ReplicaStatus.newBuilder().setGid(1).addServing(0).addServing(1);

  @Test
  void severalStandbysGiveOneAdvice() {
    Finding stale = new Finding(List.of("stale"), Weight.NOTHING, 0, Optional.of("RECOVER"));
    Finding ahead = new Finding(List.of("ahead"), Weight.AHEAD, 3, Optional.of("PROMOTE"));
    Finding silent = Finding.of(Weight.UNKNOWN, "silent");

    assertThat(StandbyComparison.sentences(List.of(ahead, stale, silent)))
        .containsExactly("ahead", "stale", "silent", "PROMOTE");
    assertThat(StandbyComparison.sentences(List.of(stale, silent)))
        .containsExactly("stale", "silent");
  }

  @Test
  void aStandbyThatIsAheadIsToBePromoted() {
    survivor.addCounters(10).addCounters(14);
    assertThat(compare("east", 50, 50))
        .contains("would lose 76 changes that the standby has", "PROMOTE");
  }

  @Test
  void aSurvivorThatHasAllOfTheStandbyIsToBeRecovered() {
    survivor.addCounters(50).addCounters(53);
    assertThat(compare("east", 50, 50)).contains("its promotion would lose 3 changes", "RECOVER");
  }

  @Test
  void bothLossesAreCountedWhenEachSideIsAheadInOneShard() {
    survivor.addCounters(45).addCounters(60);
    assertThat(compare("east", 50, 50))
        .contains("lose 5 changes", "lose 10 changes", "can leave transactions partly applied");
  }

  @Test
  void entriesThatAreNotAppliedMayMakeUpTheDifference() {
    survivor.addCounters(45).addCounters(50).setAppliedIndex(95).setLastIndex(102);
    assertThat(compare("east", 50, 50))
        .contains("up to 5 changes", "7 log entries")
        .doesNotContain("PROMOTE");
  }

  @Test
  void whatCannotBeComparedGetsNoAdvice() {

    survivor.addCounters(50).addCounters(50);
    assertThat(compare("north", 50, 50)).contains("is not a standby of this one");
  }

  @Test
  void aPromotedStandbyIsNamedAsSuchButADetachedOneIsNot() {
    survivor.addCounters(50).addCounters(50);
    ReservationResponse.Builder open = ReservationResponse.newBuilder();
    open.getLineageBuilder().setPromotions(1);
    assertThat(compare(open.build())).contains("is not a standby of this one");
    open.getLineageBuilder().addPredecessors("east");
    assertThat(compare(open.build())).contains("west:1 has been PROMOTED", "recover nothing");
  }

  private String compare(String primary, long... positions) {
    StandbyState state =
        StandbyState.newBuilder()
            .setPrimary(primary)
            .setToken(WatchToken.of(primary, 0, positions).toString())
            .build();
    ReservationResponse standby =
        ReservationResponse.newBuilder()
            .setPurpose(Purpose.STANDBY)
            .setMemo(ByteString.copyFromUtf8("standby:").concat(state.toByteString()))
            .build();
    return compare(standby);
  }

  private String compare(ReservationResponse standby) {
    NodeHealth.Builder node = NodeHealth.newBuilder().setCluster("east");
    node.getTopologyBuilder().addGroupsBuilder().setGid(1).setShards(2);
    StandbyComparison comparison =
        new StandbyComparison(
            new NodeReports(Map.of("n1", node.build())),
            List.of(ReplicasResponse.newBuilder().addReplicas(survivor).build()));
    return String.join(
        "\n", StandbyComparison.sentences(List.of(comparison.with("west:1", standby))));
  }
}
