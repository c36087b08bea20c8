package io.flotilla.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.RaftGroup;
import io.flotilla.raft.ReadResult;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.host.LedgerGroup;
import io.flotilla.raft.host.SimRaftCluster;
import io.flotilla.raft.host.SimRaftNode;
import io.flotilla.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A read that is alone in an idle group costs one exchange with one follower. */
final class LoneReadTest {
  private static final long MILLI = 1_000_000L;
  private static final long ROUND_TRIP_MAX = 3 * MILLI / 2;
  private static final int READS = 500;

  private final Simulation simulation = new Simulation(4);
  private final LedgerGroup ledger = new LedgerGroup(new GroupId(1, 1));
  private final List<ReadResult> results = new ArrayList<>();
  private SimRaftNode leader;
  private SimRaftCluster cluster;
  private List<SimRaftNode> followers;
  private int heartbeats;

  @Test
  void aLoneReadAsksOneFollower() {
    start(3);
    readInTurn(1);

    assertThat(heartbeats).isBetween(READS, READS * 11 / 10);
  }

  @Test
  void readsThatComeTogetherAskBothFollowers() {
    start(3);
    readInTurn(2);

    assertThat(heartbeats).isGreaterThanOrEqualTo(2 * READS);
  }

  @Test
  void aReadBesideAWriteAsksBothFollowers() {
    start(3);
    followers.forEach(node -> node.process().disk().slow(100_000));
    cluster.onLoop(leader, () -> group().propose(ByteString.EMPTY, result -> {}));
    simulation.runFor(MILLI);
    heartbeats = 0;
    for (int i = 0; i < 10; i++) {
      read(1);
    }

    assertThat(heartbeats).isGreaterThanOrEqualTo(20);
  }

  @Test
  void aGroupOfFiveAsksAllFollowers() {
    start(5);
    readInTurn(1);

    assertThat(heartbeats).isGreaterThanOrEqualTo(4 * READS);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aStalledFollowerDelaysOneReadByAFewMilliseconds(int which) {
    start(3);
    followers.get(1 - which).process().lag(MILLI / 2);
    readInTurn(1);
    followers.get(1 - which).process().lag(0);
    followers.get(which).process().pause(400 * MILLI);
    List<Long> nanos = readInTurn(1);

    assertThat(nanos).allMatch(each -> each < 2 * MILLI + ROUND_TRIP_MAX);
    assertThat(nanos.subList(1, READS)).allMatch(each -> each < ROUND_TRIP_MAX);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void aDistantFollowerDelaysNoRead(int which) {
    start(3);
    followers.get(which).process().lag(30 * MILLI);
    read(1);

    assertThat(readInTurn(1)).allMatch(each -> each < ROUND_TRIP_MAX);
  }

  @Test
  void aLeaderThatIsCutOffConfirmsNoRead() {
    start(3);
    readInTurn(1);
    results.clear();
    simulation.network().isolate(leader.process());
    cluster.onLoop(leader, () -> group().readIndex(results::add));
    simulation.runFor(5_000 * MILLI);

    assertThat(results).singleElement().isInstanceOf(ReadResult.NotLeader.class);
  }

  private void start(int nodes) {
    cluster = new SimRaftCluster(simulation, nodes, RaftConfig.DEFAULT, List.of(ledger), 8);
    simulation.runFor(2_000 * MILLI);
    leader = cluster.leader(ledger).orElseThrow();
    followers = cluster.nodes().stream().filter(node -> node != leader).toList();
    readInTurn(1);
    leader.tap(message -> heartbeats += message instanceof Message.Heartbeat ? 1 : 0);
  }

  /** Returns how long each round has taken. */
  private List<Long> readInTurn(int together) {
    List<Long> nanos = new ArrayList<>();
    for (int i = 0; i < READS; i++) {
      nanos.add(read(together));
    }
    return nanos;
  }

  private long read(int together) {
    long began = simulation.now();
    results.clear();
    cluster.onLoop(
        leader,
        () -> {
          for (int i = 0; i < together; i++) {
            group().readIndex(results::add);
          }
        });
    simulation.runUntil(() -> results.size() == together, 1_000 * MILLI);
    assertThat(results).hasSize(together).allMatch(ReadResult.Ready.class::isInstance);
    return simulation.now() - began;
  }

  private RaftGroup<Long> group() {
    return cluster.replica(leader.id(), ledger);
  }
}
