package io.flotilla.shardctrler.service;

import static io.flotilla.shardctrler.service.SimControllers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.client.request.PublicApi;
import io.flotilla.client.request.PublicApi.Controller;
import io.flotilla.raft.RaftConfig;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.v1.ChangeResponse;
import io.flotilla.v1.FinishUpgradeRequest;
import io.flotilla.v1.Grant;
import io.flotilla.v1.JoinGroup;
import io.flotilla.v1.JoinRequest;
import io.flotilla.v1.ListUsersRequest;
import io.flotilla.v1.SetPlacementRequest;
import io.flotilla.v1.UserChange;
import io.flotilla.v1.UserList;
import io.flotilla.v1.UserQuota;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The level of a new cluster rises by itself, and any other when the upgrade is finished. */
@Tag("slow")
final class FeatureLevelTest {
  private final SimControllers cluster =
      new SimControllers(33, ControllerConfig.DEFAULT, RaftConfig.DEFAULT, FeatureLevel.FIRST);

  @Test
  void usersWaitForEveryNodeEvenWithoutAReplica() {
    UserChange.Builder add = UserChange.newBuilder().setName("ada");
    add.getAddBuilder().addGrantsBuilder().setRole(Grant.Role.ADMIN);
    assertThat(
            cluster
                .ask(1, PublicApi.Users.CHANGE, add.build(), SECOND)
                .failure()
                .orElseThrow()
                .message())
        .contains("feature level 3");
    upgrade(cluster.servers.subList(0, 3));
    assertThat(
            cluster
                .ask(1, PublicApi.Users.CHANGE, add.build(), SECOND)
                .failure()
                .orElseThrow()
                .message())
        .contains("[4] may be too old");
    upgrade(cluster.servers.subList(3, 4));
    assertThat(cluster.ask(1, PublicApi.Users.CHANGE, add.build(), SECOND).failure()).isEmpty();
  }

  @Test
  void theBackupRightWaitsForTheFourthLevel() {
    UserChange.Builder add = UserChange.newBuilder().setName("ada");
    add.getAddBuilder().addGrantsBuilder().setRole(Grant.Role.ADMIN);
    UserChange right = UserChange.newBuilder().setName("ada").setMayBackUp(true).build();
    cluster.servers.forEach(server -> server.install(FeatureLevel.THIRD));
    cluster.simulation.runFor(40 * SECOND);
    assertThat(cluster.ask(1, PublicApi.Users.CHANGE, add.build(), SECOND).failure()).isEmpty();
    assertThat(
            cluster.ask(1, PublicApi.Users.CHANGE, right, SECOND).failure().orElseThrow().message())
        .contains("feature level 4");

    upgrade(cluster.servers);
    assertThat(finish()).isEmpty();
    assertThat(cluster.ask(1, PublicApi.Users.CHANGE, right, SECOND).failure()).isEmpty();
  }

  @Test
  void quotasWaitForTheSixthLevel() throws InvalidProtocolBufferException {
    UserQuota quota = UserQuota.newBuilder().setBytes(1).build();
    UserChange.Builder restore = UserChange.newBuilder();
    restore
        .getRestoreBuilder()
        .addUsersBuilder()
        .setName("ada")
        .setQuota(quota)
        .addGrantsBuilder()
        .setRole(Grant.Role.ADMIN);
    UserChange set = UserChange.newBuilder().setName("ada").setQuota(quota).build();
    cluster.servers.forEach(server -> server.install(FeatureLevel.FIFTH));
    cluster.simulation.runFor(40 * SECOND);

    ByteString restored =
        cluster.ask(1, PublicApi.Users.CHANGE, restore.build(), SECOND).answer().orElseThrow();
    assertThat(ChangeResponse.parseFrom(restored).getWarnings(0)).contains("lost their quotas");
    ByteString listed =
        cluster
            .ask(1, PublicApi.Users.LIST, ListUsersRequest.getDefaultInstance(), SECOND)
            .answer()
            .orElseThrow();
    assertThat(UserList.parseFrom(listed).getUsers(0).hasQuota()).isFalse();
    assertThat(
            cluster.ask(1, PublicApi.Users.CHANGE, set, SECOND).failure().orElseThrow().message())
        .contains("feature level 6");

    upgrade(cluster.servers);
    assertThat(finish()).isEmpty();
    assertThat(cluster.ask(1, PublicApi.Users.CHANGE, set, SECOND).failure()).isEmpty();
  }

  @Test
  void anUpgradeCanBeUndoneUntilItIsFinished() {
    cluster.join(1);
    upgrade(cluster.servers);
    assertThat(
            cluster
                .ask(1, Controller.SET_PLACEMENT, SetPlacementRequest.getDefaultInstance(), SECOND)
                .failure()
                .orElseThrow()
                .message())
        .contains("ctl upgrade finish");
    assertThat(levels()).containsOnly(FeatureLevel.FIRST);

    cluster.servers.forEach(server -> server.install(FeatureLevel.FIRST));
    cluster.simulation.runFor(20 * SECOND);
    assertThat(cluster.servers).allMatch(server -> server.failures().isEmpty());

    upgrade(cluster.servers);
    assertThat(finish()).isEmpty();
    assertThat(cluster.groups.nodes.values())
        .allMatch(node -> node.level().value() == FeatureLevel.LATEST);
    cluster.servers.get(3).process().crash(false);
    assertThat(finish()).as("a repetition").isEmpty();
  }

  @Test
  void finishingNamesTheNodesThatAreInTheWay() {
    cluster.join(1);
    cluster.servers.get(3).process().crash(false);
    upgrade(cluster.servers.subList(0, 1));
    assertThat(finish())
        .contains("nodes 2,3 do not support feature level 7", "node 4 does not respond");

    upgrade(cluster.servers.subList(1, 3));
    assertThat(finish()).isEqualTo("node 4 does not respond (start or drain it)");
    assertThat(levels()).containsOnly(FeatureLevel.FIRST);

    upgrade(cluster.servers.subList(3, 4));
    assertThat(finish()).isEmpty();
    assertThat(levels()).containsOnly(FeatureLevel.LATEST);
  }

  @Test
  void aNewClusterGetsItsLevelAndItsFirstGroupWithoutAControllerThatHasCrashed() {
    SimControllers young = new SimControllers(1);
    young.servers.get(2).process().crash(false);
    young.join(1);
    assertThat(levelOf(young)).isEqualTo(FeatureLevel.LATEST);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 5, 20, 50, 100, 200})
  void aNewClusterThatCrashesAtOnceGetsTheNewestLevel(int millis) {
    SimControllers young = new SimControllers(millis);
    young.send(1, Controller.JOIN, young.joinRequest(1));
    young.simulation.runFor(millis * SECOND / 1_000);
    young.servers.forEach(server -> server.install(FeatureLevel.LATEST));
    young.join(1);
    assertThat(levelOf(young)).isEqualTo(FeatureLevel.LATEST);
  }

  @Test
  void outdatedNodeWithoutAReplicaGetsNoneUntilItIsUpgraded() {
    SimServer idle = cluster.servers.get(3);
    upgrade(cluster.servers.subList(0, 3));
    assertThat(levels()).containsOnly(FeatureLevel.LATEST);
    JoinRequest join =
        JoinRequest.newBuilder().addGroups(JoinGroup.newBuilder().setGid(1).addNodes(4)).build();

    String tooOld = "node 4 runs a release that is too old for this cluster";
    RpcFailure refusal = cluster.ask(1, Controller.JOIN, join, SECOND).failure().orElseThrow();
    assertThat(refusal.message()).isEqualTo(tooOld);
    idle.install(FeatureLevel.FIRST);
    cluster.simulation.runFor(20 * SECOND);
    assertThat(idle.refusals()).contains(tooOld);
    idle.install(FeatureLevel.LATEST);
    cluster.simulation.runFor(20 * SECOND);
    cluster.join(1);
  }

  @Test
  void currentNodeThatMissedTheSurveyIsNotOutdatedForLong() {
    SimServer idle = cluster.servers.get(3);
    upgrade(List.of(idle));
    cluster.simulation.runFor(250 * SECOND); // Its next registration is minutes away.
    cluster.simulation.network().isolate(idle.process());
    upgrade(cluster.servers.subList(0, 3));
    assertThat(levels()).containsOnly(FeatureLevel.LATEST);

    cluster.simulation.network().heal();
    cluster.simulation.runFor(10 * SECOND);

    JoinRequest join =
        JoinRequest.newBuilder().addGroups(JoinGroup.newBuilder().setGid(1).addNodes(4)).build();
    assertThat(cluster.ask(1, Controller.JOIN, join, SECOND).failure()).isEmpty();
  }

  @Test // it could not apply the newer log entries
  void nodeIsNotStartedWithAReleaseThatIsTooOld() {
    upgrade(cluster.servers);

    SimServer first = cluster.servers.get(0);
    first.install(FeatureLevel.FIRST);
    cluster.simulation.runFor(5 * SECOND);
    assertThat(first.failures())
        .containsExactly(
            "the cluster uses feature level 7, and this node supports 1: install a newer"
                + " release, or remove the setting upgrade.feature-level");
  }

  /** Returns the refusal, if there is one. */
  private String finish() {
    return cluster
        .ask(1, Controller.FINISH_UPGRADE, FinishUpgradeRequest.getDefaultInstance(), 10 * SECOND)
        .failure()
        .map(RpcFailure::message)
        .orElse("");
  }

  private static int levelOf(SimControllers controllers) {
    return controllers
        .leader()
        .flatMap(SimServer::controller)
        .flatMap(ControllerRole::state)
        .orElseThrow()
        .featureLevel();
  }

  private void upgrade(List<SimServer> servers) {
    for (SimServer server : servers) {
      server.install(FeatureLevel.LATEST);
      cluster.simulation.runFor(20 * SECOND);
    }
  }

  private List<Integer> levels() {
    return cluster.servers.stream()
        .filter(SimServer::isStarted)
        .flatMap(server -> server.controller().stream())
        .flatMap(role -> role.state().stream())
        .map(ControllerState::featureLevel)
        .toList();
  }
}
