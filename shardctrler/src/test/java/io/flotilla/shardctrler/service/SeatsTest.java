package io.flotilla.shardctrler.service;

import static io.flotilla.shardctrler.service.SimControllers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.call.NodeMessages;
import io.flotilla.client.request.PublicApi.Controller;
import io.flotilla.internal.v1.SeatsRequest;
import io.flotilla.raft.RaftConfig;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.state.Seats;
import io.flotilla.sim.SimNode;
import io.flotilla.v1.NodeStatus;
import io.flotilla.v1.NodesRequest;
import io.flotilla.v1.NodesResponse;
import io.flotilla.v1.ReplaceRequest;
import io.flotilla.v1.TransferLeaderRequest;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Controller seats move between nodes, and only a node with a seat holds a replica. */
final class SeatsTest {

  private SimControllers cluster = new SimControllers(21);

  /** A new replica then applies the log in many steps, as it does a long one. */
  private static RaftConfig entryByEntry() {
    RaftConfig usual = RaftConfig.DEFAULT;
    return new RaftConfig(
        usual.heartbeatNanos(),
        usual.electionMinNanos(),
        usual.electionMaxNanos(),
        1,
        usual.maxBytesPerMessage(),
        1,
        usual.maxInflightBytes(),
        usual.maxUnappliedBytes(),
        usual.tailBytes(),
        usual.checkpointLogBytes(),
        usual.maxWaitingReads(),
        usual.leases());
  }

  @Test
  void aDeadHolderIsReplacedAndComesBackWithoutAReplica() throws InvalidProtocolBufferException {
    SimServer dead = cluster.servers.get(2);
    dead.process().crash(true);
    replace(3, 4);

    dead.restart();
    cluster.await(() -> isEmpty(dead), 20 * SECOND);
    assertThat(holders()).containsExactly(1, 2, 4);
    assertThat(dead.failures()).isEmpty();
    cluster.servers.get(0).process().crash(true);
    cluster.join(1);
  }

  @Test
  void staleSeatsUpdateIsIgnored() {
    SimServer old = cluster.servers.get(2);
    Seats first = state().seats().orElseThrow();
    replace(3, 4);
    cluster.await(() -> isEmpty(old), 20 * SECOND);

    assertThat(cluster.ask(3, InternalApi.Node.SEATS, word(first), SECOND).failure()).isEmpty();
    old.process().crash(false);
    old.restart();
    cluster.simulation.runFor(5 * SECOND);
    assertThat(isEmpty(old)).isTrue();
  }

  @Test // otherwise it would be deleted and recreated under the same number, without its votes
  void replicaOnANewDiskSurvivesAnOlderSeatsUpdate() {
    SimServer node = cluster.servers.get(2);
    cluster.await(() -> cluster.leader().isPresent() && state().seats().isPresent(), 20 * SECOND);
    Seats before = state().seats().orElseThrow();
    node.process().crash(true);
    node.process().disk().wipe();
    node.restart();
    cluster.await(() -> stateOf(node).isPresent(), 20 * SECOND);
    List<SimNode> others = cluster.servers.stream().map(SimServer::process).limit(2).toList();
    cluster.simulation.network().partition(others, List.of(node.process()));

    assertThat(cluster.ask(3, InternalApi.Node.SEATS, word(before), SECOND).failure()).isEmpty();

    cluster.simulation.runFor(SECOND);
    assertThat(stateOf(node)).isPresent();
  }

  @Test // the first entries of the log name the leader's former data directory
  void newReplicaCatchesUpWithALeaderThatOnceLostItsDisk() throws InvalidProtocolBufferException {
    cluster = new SimControllers(21, ControllerConfig.DEFAULT, entryByEntry());
    SimServer wiped = cluster.servers.get(2);
    cluster.await(() -> cluster.leader().isPresent() && state().seats().isPresent(), 20 * SECOND);
    wiped.process().crash(true);
    wiped.process().disk().wipe();
    wiped.restart();
    cluster.await(
        () -> cluster.leader().isPresent() && !state().replacements().ended().isEmpty(),
        20 * SECOND);
    cluster.insist(
        Controller.TRANSFER_LEADER, TransferLeaderRequest.newBuilder().setNode(3).build());
    cluster.await(() -> cluster.leader().equals(Optional.of(wiped)), 20 * SECOND);

    replace(1, 4);

    assertThat(holders()).containsExactly(2, 3, 4);
  }

  @Test
  void nodeThatRegainsASeatStartsEmpty() {
    SimServer returning = cluster.servers.get(2);
    replace(3, 4);
    replace(1, 3);
    cluster.await(() -> !isEmpty(returning), 20 * SECOND);
    replace(4, 1);
    cluster.servers.get(1).process().crash(true);
    cluster.join(1);
    cluster.await(() -> cluster.leader().isPresent(), 20 * SECOND);
    assertThat(state().seats().orElseThrow().members().nodeIds()).containsExactly(2, 3, 1);
  }

  @Test
  void seatWithTheSameNumberInARebuiltControllerStartsEmpty() {
    SimServer node = cluster.servers.get(2);
    cluster.await(() -> cluster.leader().isPresent() && state().seats().isPresent(), 20 * SECOND);
    SeatsRequest rebuilt =
        word(state().seats().orElseThrow()).toBuilder()
            .setVersion(Seats.firstNumber(Seats.INCARNATION + 1))
            .build();

    assertThat(cluster.ask(3, InternalApi.Node.SEATS, rebuilt, SECOND).failure()).isEmpty();

    cluster.simulation.runFor(SECOND);
    assertThat(stateOf(node).flatMap(ControllerState::seats)).isEmpty();
  }

  @Test
  void nodeWithoutASeatHasNoneAfterRestart() {
    SimServer other = cluster.servers.get(3);
    cluster.await(() -> cluster.leader().isPresent() && state().seats().isPresent(), 20 * SECOND);
    cluster.simulation.runFor(5 * SECOND);
    other.process().crash(false);
    other.restart();
    cluster.simulation.runFor(5 * SECOND);
    assertThat(isEmpty(other)).isTrue();
  }

  private static SeatsRequest word(Seats seats) {
    return SeatsRequest.newBuilder()
        .setCluster("test")
        .setVersion(seats.version())
        .addAllNodes(seats.members().nodes().stream().map(NodeMessages::voter).toList())
        .addAllReplicas(seats.members().replicas())
        .setShards(SimControllers.SHARDS)
        .build();
  }

  private void replace(int from, int to) {
    cluster.await(() -> cluster.leader().isPresent() && state().seats().isPresent(), 20 * SECOND);
    cluster.insist(Controller.REPLACE, ReplaceRequest.newBuilder().setFrom(from).setTo(to).build());
    cluster.await(
        () -> cluster.leader().isPresent() && state().replacements().live().isEmpty(), 60 * SECOND);
  }

  private List<Integer> holders() throws InvalidProtocolBufferException {
    return NodesResponse.parseFrom(
            cluster.insist(Controller.NODES, NodesRequest.getDefaultInstance()))
        .getNodesList()
        .stream()
        .filter(NodeStatus::getController)
        .map(node -> node.getNode().getNode())
        .toList();
  }

  private ControllerState state() {
    return stateOf(cluster.leader().orElseThrow()).orElseThrow();
  }

  private static boolean isEmpty(SimServer server) {
    return server.isStarted() && stateOf(server).isEmpty() && hasNoFiles(server);
  }

  private static boolean hasNoFiles(SimServer server) {
    return server.process().disk().files().stream().noneMatch(file -> file.startsWith("groups/0."));
  }

  private static Optional<ControllerState> stateOf(SimServer server) {
    return server.controller().flatMap(ControllerRole::state);
  }
}
