package io.flotilla.deploy.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.rpc.RpcReply;
import io.flotilla.base.rpc.RpcStream;
import io.flotilla.deploy.health.ClusterHealth.Status;
import io.flotilla.deploy.health.Problem.Urgency;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.internal.v1.NodeHealth;
import io.flotilla.internal.v1.ReplicaStatus;
import io.flotilla.internal.v1.Topology;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Group 1 has eight shards and replicas on nodes 1 to 3. Node 4 has no replica. */
final class ClusterHealthTest {
  private static final List<Integer> VOTERS = List.of(1, 2, 3);

  private final Topology.Builder topology =
      Topology.newBuilder()
          .putAllNodes(Map.of(1, "n1", 2, "n2", 3, "n3"))
          .addGroups(Topology.Group.newBuilder().setGid(1).addAllReplicas(VOTERS).setShards(8));

  @Test
  void allVotersWithALeaderAreHealthy() {
    assertThat(judge(node(1, 1), node(2, 1), node(3, 1)).status()).isEqualTo(Status.OK);
  }

  @Test
  void aRejectedTwinIsNamedOnceAndDegradesNothing() {
    String line = "a second node 3 (other) was rejected";

    ClusterHealth health =
        judge(node(1, 1).addClashes(line), node(2, 1).addClashes(line), node(3, 1));

    assertThat(health.status()).isEqualTo(Status.OK);
    assertThat(health.remedies()).extracting(Problem::text).containsExactly(line);
  }

  @Test
  void nodesThatShareTheirRedisClusterAddressAreNamed() {
    ClusterHealth health =
        judge(node(1, 1).setRedisCluster("a:1"), node(2, 1), node(3, 1).setRedisCluster("a:1"));

    assertThat(health.problems())
        .containsExactly("nodes [1, 3] all redirect Redis Cluster clients to a:1");
  }

  @Test
  void aQuiescentLeaderWithoutFollowersIsUnavailable() {
    ClusterHealth health = judge(node(1, 1));

    assertThat(health.status()).isEqualTo(Status.UNAVAILABLE);
    assertThat(health.shardsUnavailable()).isEqualTo(8);
    assertThat(health.problems())
        .containsExactly(
            "node 2 (n2) does not respond",
            "node 3 (n3) does not respond",
            "group 1 has no majority: no working replica on nodes [2, 3]");
  }

  @Test
  void followersOfADeadLeaderHaveNoLeader() {
    assertThat(judge(node(2, 1), node(3, 1)).problems()).contains("group 1 has no leader");
  }

  @Test
  void theElectionOfAGroupWithoutShardsIsOnlyNoted() {
    topology.getGroupsBuilder(0).setShards(0);

    ClusterHealth health = judge(node(1, 0), node(2, 0), node(3, 0));

    assertThat(health.status()).isEqualTo(Status.OK);
    assertThat(health.remedies()).singleElement().asString().contains("no leader yet");
    assertThat(judge(node(1, 0)).status()).isEqualTo(Status.UNAVAILABLE);
  }

  @Test
  void aHandoverBetweenTwoAnswersIsNoOutage() {
    // Node 1 first answers before it takes over, and node 2 after that.
    ScriptedNodes nodes =
        new ScriptedNodes(Map.of("n1", List.of(node(1, 2), node(1, 1)), "n2", List.of(node(2, 1))));

    assertThat(nodes.survey().status()).isEqualTo(Status.DEGRADED);
    assertThat(nodes.asked).as("a silent node costs one timeout").containsOnlyOnce("n3");
  }

  @Test
  void anotherClusterAtTheAddressOfANodeIsNamed() {
    ScriptedNodes nodes =
        new ScriptedNodes(
            Map.of(
                "n1", List.of(node(1, 1).setCluster("prod")),
                "n2", List.of(node(2, 1).setCluster("prod")),
                "n3", List.of(node(1, 1).setCluster("staging"))));

    assertThat(nodes.survey().problems())
        .contains("node 3 (n3) does not respond, and the cluster staging answers at its address");
  }

  @Test
  void aStoppingNodeReportsTheClusterAsTheOthersSeeIt() {
    ScriptedNodes nodes =
        new ScriptedNodes(Map.of("n2", List.of(node(2, 2)), "n3", List.of(node(3, 2))));

    NodeReports found =
        new MonitorClient(nodes, MonitorClient.TIMEOUT).reports("n1", List.of("n1", "n2")).join();

    assertThat(new ClusterHealth(found, "stopping").status()).isEqualTo(Status.DEGRADED);
  }

  @Test
  void aLostNodeWithoutReplicasIsForgottenAndNotDrained() {
    topology.putNodes(4, "n4");

    assertThat(judge(node(1, 1), node(2, 1)).remedies())
        .extracting(Problem::remedy)
        .contains(
            "start it; if it is lost for good: flotilla ctl drain 3",
            "start it; if it is lost for good: flotilla ctl nodes forget 4");
  }

  @Test
  void aLeaderThatStaysAwayIsAnOutage() {
    ScriptedNodes nodes =
        new ScriptedNodes(Map.of("n1", List.of(node(1, 3)), "n2", List.of(node(2, 3))));

    assertThat(nodes.survey().problems()).contains("group 1 has no leader");
  }

  @Test
  void aGroupThatLostAllItsNodesIsUnavailable() {
    assertThat(judge(node(4, 0).clearReplicas()).groupsUnavailable()).isOne();
  }

  @Test
  void anIsolatedFormerLeaderDoesNotHideTheNewOne() {
    NodeHealth.Builder elected = node(2, 2).addLinksDown(1);
    elected.getReplicasBuilder(0).setTerm(2);
    ClusterHealth health = judge(node(1, 1).addLinksDown(2).addLinksDown(3), elected, node(3, 2));

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(health.problems()).contains("group 1 is degraded: no working replica on nodes [1]");
  }

  @Test
  void aVoterThatIsOverThirtySecondsBehindIsNamedAndDegradesItsGroup() {
    assertThat(judge(lagging(3, 30), node(2, 1), node(3, 1)).status()).isEqualTo(Status.OK);

    ClusterHealth health = judge(lagging(3, 47), node(2, 1), node(3, 1));

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(health.nodesLagging()).containsExactly(3);
    assertThat(health.problems())
        .containsExactly(
            "node 3 is 47 s behind in group 1",
            "group 1 is degraded: a lagging replica on nodes [3]");
  }

  @Test
  void aMajorityThatNeedsALaggingVoterIsAnOutageButNoReasonToRecover() {
    ClusterHealth health = judge(lagging(3, 47), node(3, 1));

    assertThat(health.status()).isEqualTo(Status.UNAVAILABLE);
    assertThat(health.hasLostGroup()).isFalse();
    assertThat(health.problems())
        .contains(
            "group 1 cannot commit writes: no working replica on nodes [2], a lagging replica on nodes [3]");
    assertThat(health.remedies()).noneMatch(problem -> problem.remedy().contains("recover"));
  }

  @Test
  void aNodeThatIsDownIsNotAlsoCalledLagging() {
    assertThat(judge(lagging(3, 47), node(2, 1)).nodesLagging()).isEmpty();
  }

  @Test
  void threeUnplannedRestartsDegradeTheGroupsOfANodeButCauseNoOutage() {
    assertThat(judge(node(1, 1), node(2, 1), crashed(3, 2)).status()).isEqualTo(Status.OK);
    assertThat(judge(node(1, 1), node(2, 1), crashed(3, 3)).problems())
        .containsExactly(
            "node 3 keeps crashing: 3 unplanned restarts",
            "group 1 is degraded: repeated crashes on nodes [3]");
    assertThat(judge(crashed(1, 3), crashed(3, 3)).status()).isEqualTo(Status.DEGRADED);
  }

  @Test
  void slowNodesAreNamed() {
    ClusterHealth health =
        judge(node(1, 1), node(2, 1).setDiskSlow(true), node(3, 1).setLinkSlow(true));

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(health.problems())
        .containsExactly("the disk of node 2 is slow", "the link of node 3 is slow");
  }

  @Test
  void aDeadLinkBetweenFollowersIsNamed() {
    assertThat(judge(node(1, 1), node(2, 1).addLinksDown(3), node(3, 1)).problems())
        .containsExactly("the link from node 2 to node 3 is down");
  }

  @Test
  void damagedReplicasAndFullDisksDoNotCountForTheMajority() {
    NodeHealth.Builder damaged = node(2, 1);
    damaged.getReplicasBuilder(0).setDamaged(true);

    assertThat(judge(node(1, 1), damaged, node(3, 1).setDiskFull(true)).status())
        .isEqualTo(Status.UNAVAILABLE);
  }

  @Test
  void aDiskWithoutInodesIsNotCalledFull() {
    NodeHealth.Builder refusing =
        node(3, 1)
            .setDiskFull(true)
            .setNoSpace("the disk of node 3 is full")
            .setHeadroomBytes(500 << 20)
            .setDiskAvailableBytes(900 << 20);

    assertThat(judge(node(1, 1), node(2, 1), refusing).problems())
        .contains("the disk of node 3 refuses writes, although 900 MiB are free");
    assertThat(judge(node(1, 1), node(2, 1), refusing.setHeadroomBytes(-1)).problems())
        .contains("the disk of node 3 is full");
  }

  @Test
  void aReplicaWithoutSpaceForItsSnapshotIsNamedAndDoesNotCount() {
    NodeHealth.Builder stalled = node(3, 1);
    stalled.getReplicasBuilder(0).setStalled("its snapshot does not fit");

    assertThat(judge(node(1, 1), node(2, 1), stalled).problems())
        .containsExactly(
            "its snapshot does not fit", "group 1 is degraded: no working replica on nodes [3]");
  }

  @Test
  void healedDamageIsAWarningOnOneNodeAndCriticalOnSeveral() {
    ClusterHealth one = judge(node(1, 1), node(2, 1).setDamagedRecently(true), node(3, 1));
    assertThat(one.status()).isEqualTo(Status.DEGRADED);
    assertThat(one.remedies()).map(Problem::urgency).containsExactly(Urgency.WARNING);
    assertThat(one.summary()).contains("damaged", "node 2");

    ClusterHealth two =
        judge(node(1, 1), node(2, 1).setDamagedRecently(true), node(3, 1).setDamagedRecently(true));
    assertThat(two.remedies()).map(Problem::urgency).containsExactly(Urgency.CRITICAL);
    assertThat(two.summary()).contains("damaged", "nodes [2, 3]");
  }

  @Test
  void aFailingReplicaIsNamedAlsoWhileItIsOpen() {
    ClusterHealth health = judge(node(1, 1), node(2, 1).setReplicasFailing(true), node(3, 1));

    assertThat(health.status()).isEqualTo(Status.DEGRADED);
    assertThat(health.summary()).contains("a replica has failed", "node 2");
  }

  @Test
  void aRecoveryIsNotAdvisedForAMajorityThatOnlyFailsToOpen() {
    assertThat(judge(node(1, 1)).remedies())
        .anyMatch(problem -> problem.remedy().contains("ctl recover"));

    ClusterHealth health =
        judge(
            node(1, 1),
            node(2, 1).clearReplicas().setReplicasFailing(true),
            node(3, 1).clearReplicas().setReplicasFailing(true));

    assertThat(health.status()).isEqualTo(Status.UNAVAILABLE);
    assertThat(health.remedies())
        .hasSize(2)
        .allMatch(problem -> problem.urgency() == Urgency.CRITICAL)
        .allMatch(problem -> problem.remedy().startsWith("node.log gives the cause"));
  }

  @Test
  void aRestartIsAdvisedBeforeARecoveryOfDamagedReplicas() {
    ClusterHealth health = judge(node(1, 1), node(2, 1).clearReplicas().setDamagedRecently(true));

    assertThat(health.remedies())
        .anyMatch(problem -> problem.remedy().matches(".*restart those nodes.*ctl recover"));
  }

  @Test
  void checkpointsThatCannotBeWrittenAreNamed() {
    NodeHealth.Builder failing = node(2, 1);
    failing.getFitnessBuilder().setCheckpointsFailing(true);

    assertThat(judge(node(1, 1), failing, node(3, 1)).problems())
        .containsExactly(
            "checkpoints cannot be written on node 2",
            "group 1 is degraded: a failing disk or port on nodes [2]");
  }

  @Test
  void wrongTimesAreNamed() {
    assertThat(
            judge(node(1, 1).setClockStepMs(90_000), node(2, 1).setTimeAheadMs(70_000), node(3, 1))
                .problems())
        .containsExactly(
            "the clock of node 1 has jumped ahead by 90 s",
            "a shard's time is 70 s ahead of the clock of node 2");
  }

  @Test
  void aJointMembershipNeedsBothMajorities() {
    NodeHealth.Builder leader = node(1, 1);
    leader.getReplicasBuilder(0).addAllOutgoing(List.of(1, 3, 5));

    assertThat(judge(leader, node(2, 1)).status()).isEqualTo(Status.UNAVAILABLE);
  }

  @Test
  void noReportOrAShardWithoutOwnerIsUnavailable() {
    assertThat(judge().status()).isEqualTo(Status.UNAVAILABLE);
    topology.setShardsWithoutOwner(2);
    assertThat(judge(node(1, 1), node(2, 1), node(3, 1)).status()).isEqualTo(Status.UNAVAILABLE);
  }

  @Test
  void aNodeThatGetsNoReportNamesItsOwnFault() {
    assertThat(new ClusterHealth(new NodeReports(Map.of()), "expired").problems())
        .startsWith("this node is not ready: expired");
  }

  @Test
  void aNodeThatGetsNoReportAdvisesNoRecovery() {
    assertThat(new String(JsonText.bytes(judge()), StandardCharsets.UTF_8))
        .contains("\"text\":\"no node gave a report\"", "ask the other nodes")
        .doesNotContain("ctl recover");
  }

  /** The report of the leader, node 1. */
  private static NodeHealth.Builder lagging(int follower, int seconds) {
    NodeHealth.Builder leader = node(1, 1);
    leader
        .getFitnessBuilder()
        .addLagsBuilder()
        .setGid(1)
        .setNode(follower)
        .setMillis(seconds * 1_000L);
    return leader;
  }

  private static NodeHealth.Builder crashed(int id, int times) {
    NodeHealth.Builder node = node(id, 1);
    node.getFitnessBuilder().setUnplannedRestarts(times);
    return node;
  }

  private static NodeHealth.Builder node(int id, int leader) {
    return NodeHealth.newBuilder()
        .setNode(id)
        .addReplicas(
            ReplicaStatus.newBuilder()
                .setGid(1)
                .setReplica(id)
                .setTerm(1)
                .setLeader(id == leader)
                .setLeaderNode(leader)
                .addAllVoters(VOTERS));
  }

  private ClusterHealth judge(NodeHealth.Builder... nodes) {
    Map<String, NodeHealth> reports = new TreeMap<>();
    for (NodeHealth.Builder node : nodes) {
      reports.put("n" + node.getNode(), node.setTopology(topology).build());
    }
    return new ClusterHealth(new NodeReports(reports));
  }

  /** Each node gives its reports in turn, and then repeats the last one. */
  private final class ScriptedNodes implements Rpc {
    final List<String> asked = new ArrayList<>();
    private final Map<String, List<NodeHealth.Builder>> reports;

    ScriptedNodes(Map<String, List<NodeHealth.Builder>> reports) {
      this.reports = reports;
    }

    ClusterHealth survey() {
      return new ClusterHealth(
          new MonitorClient(this, MonitorClient.TIMEOUT).reports(List.of("n1")).join());
    }

    @Override
    public void ask(String address, String method, ByteString request, long nanos, RpcReply reply) {
      List<NodeHealth.Builder> own = reports.getOrDefault(address, List.of());
      int turn = Math.min(Collections.frequency(asked, address), own.size() - 1);
      asked.add(address);
      if (own.isEmpty()) {
        reply.fail(new RpcFailure(RpcFailure.Code.NO_ANSWER, "silent"));
      } else {
        reply.answer(own.get(turn).setTopology(topology).build().toByteString());
      }
    }

    @Override
    public RpcStream open(String address, String method, RpcStream.Listener listener) {
      throw new UnsupportedOperationException();
    }
  }
}
