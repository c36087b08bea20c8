package io.flotilla.raft.fitness;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.internal.v1.Topology;
import io.flotilla.raft.ReplicaNumber;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Node 1 leads group 1, which has committed entry 10. Node 9 has no replica. */
final class StopCheckTest {
  private final Map<Integer, NodeHealth.Builder> nodes = new TreeMap<>();

  @Test
  void anyOneNodeOfAHealthyGroupMayStop() {
    group(3);

    assertThat(mayStop()).containsExactly(1, 2, 3, 9);
  }

  @Test
  void whileANodeIsDownOnlyThatNodeAndBystandersMayStop() {
    group(3);
    nodes.remove(3);

    assertThat(mayStop()).containsExactly(3, 9);
    assertThat(StopCheck.obstacle(2, reports(), reports()))
        .isEqualTo("group 1 would have no majority; node 3 does not respond");
  }

  @Test
  void aNodeWhoseLogDoesNotBecomeDurableIsNotReliedOn() {
    group(3);
    nodes.get(3).setLogWaitMs(1_900);
    assertThat(mayStop()).containsExactly(1, 2, 3, 9);

    nodes.get(3).setLogWaitMs(12_000);
    assertThat(mayStop()).containsExactly(3, 9);
    assertThat(StopCheck.obstacle(1, reports(), reports()))
        .isEqualTo("group 1 would have no majority; node 3 has a disk that hangs or crawls");
  }

  @Test
  void theOthersMayHaveTheFaultOfTheNodeThatStopsButNoOther() {
    group(3);
    nodes.values().forEach(node -> node.getFitnessBuilder().setUnplannedRestarts(3));
    assertThat(mayStop()).containsExactly(1, 2, 3, 9);

    nodes.get(3).getFitnessBuilder().setCheckpointsFailing(true);
    assertThat(mayStop()).containsExactly(3, 9);
    assertThat(StopCheck.obstacle(1, reports(), reports())).endsWith("3 cannot write checkpoints");
  }

  @Test
  void fiveVotersSpareASecondNodeButNoThird() {
    group(5);
    nodes.remove(5);
    assertThat(mayStop()).contains(2);

    nodes.remove(4);
    assertThat(mayStop()).doesNotContain(2);
  }

  @Test
  void aNodeWhoseStopIsReservedCountsAsStopped() {
    group(3);
    nodes.get(3).setStopReserved(true);
    assertThat(StopCheck.obstacle(3, reports(), reports())).isEmpty();
    assertThat(StopCheck.obstacle(2, reports(), reports())).contains("node 3 is reserved");

    group(5);
    nodes.get(3).setStopReserved(true);
    assertThat(mayStop()).contains(2);
    nodes.get(4).setStopReserved(true);
    assertThat(mayStop()).doesNotContain(2);
  }

  @Test
  void theNodesOfAProcessStopTogether() {
    group(3);
    nodes.get(3).setProcess(2);
    nodes.put(9, NodeHealth.newBuilder().setNode(9).setProcess(2));

    assertThat(mayStop()).containsExactly(1);
  }

  @Test
  void theNewReplicaOfALostDiskDoesNotCountBeforeItVotes() {
    group(3);
    replica(3).setReplica(ReplicaNumber.of(3, 1));

    assertThat(mayStop()).containsExactly(3, 9);
  }

  @Test
  void aNodeThatIsStoppingDoesNotCount() {
    group(3);
    nodes.get(3).setNotReady("stopping");

    assertThat(mayStop()).containsExactly(3, 9);
  }

  @Test
  void aReplicaCountsWhenItHoldsWhatWasCommittedInTheEarlierRound() {
    group(3);
    replica(3).setLastIndex(9);
    HealthRound earlier = reports();
    replica(1).setCommitIndex(20).setLastIndex(20);
    assertThat(StopCheck.obstacle(2, earlier, reports())).contains("node 3", "behind");

    replica(3).setLastIndex(10);
    assertThat(StopCheck.obstacle(2, earlier, reports())).isEmpty();
  }

  @Test
  void theObstacleHasTheLongestLagOfTheNodeThatIsWaitedFor() {
    group(3);
    nodes.get(3).setNotReady("catching up");
    nodes.get(1).getFitnessBuilder().addLagsBuilder().setGid(1).setNode(3).setMillis(4_000);
    nodes.get(2).getFitnessBuilder().addLagsBuilder().setGid(2).setNode(3).setMillis(82_400);

    assertThat(StopCheck.obstacle(2, reports(), reports()))
        .endsWith("node 3 is not ready: catching up (it lags by 82 s)");
  }

  @Test
  void onlyTheNodeThatKeepsCrashingMayStop() {
    group(3);
    nodes.get(3).getFitnessBuilder().setUnplannedRestarts(3);

    assertThat(mayStop()).containsExactly(3, 9);
    assertThat(StopCheck.obstacle(2, reports(), reports())).endsWith("node 3 keeps crashing");
  }

  @Test
  void theLeaderMustStayWhileItsFollowersDoNotReachEachOther() {
    group(3);
    nodes.get(3).addLinksDown(2);

    assertThat(mayStop()).containsExactly(2, 3, 9);
  }

  @Test
  void bothHalvesOfAJointMembershipMustKeepTheirMajority() {
    group(3);
    replica(1).addAllOutgoing(List.of(1, 2, 4));

    assertThat(mayStop()).containsExactly(3, 9);
  }

  @Test
  void nodesThatKnowNoGroupsGiveNoYes() {
    nodes.put(1, NodeHealth.newBuilder().setNode(1));

    assertThat(mayStop()).isEmpty();
  }

  private void group(int size) {
    List<Integer> voters = IntStream.rangeClosed(1, size).boxed().toList();
    for (int node : voters) {
      nodes.put(
          node,
          NodeHealth.newBuilder()
              .setNode(node)
              .setTopology(
                  Topology.newBuilder()
                      .addGroups(Topology.Group.newBuilder().setGid(1).addAllReplicas(voters)))
              .addReplicas(
                  ReplicaStatus.newBuilder()
                      .setGid(1)
                      .setReplica(node)
                      .setLeader(node == 1)
                      .setLeaderNode(1)
                      .setCommitIndex(10)
                      .setLastIndex(10)
                      .addAllVoters(voters)));
    }
  }

  private ReplicaStatus.Builder replica(int node) {
    return nodes.get(node).getReplicasBuilder(0);
  }

  private List<Integer> mayStop() {
    return List.of(1, 2, 3, 9).stream()
        .filter(node -> StopCheck.obstacle(node, reports(), reports()).isEmpty())
        .toList();
  }

  private HealthRound reports() {
    SortedMap<Integer, NodeHealth> reports = new TreeMap<>();
    nodes.forEach((node, report) -> reports.put(node, report.build()));
    return () -> reports;
  }
}
