package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.RaftConfig;
import io.flotilla.sim.Simulation;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The link between the two followers of an idle group, over which Raft sends nothing. */
class LinkMonitorTest {
  private static final long SECOND = SimRaftCluster.SECOND;
  private static final long NOTICED_NANOS = 7 * SECOND;
  private static final long MINUTE = 60 * SECOND;

  private final Simulation simulation = new Simulation(3);
  private final LedgerGroup ledger = new LedgerGroup(new GroupId(1, 1));
  private final SimRaftCluster cluster =
      new SimRaftCluster(simulation, 3, RaftConfig.DEFAULT, List.of(ledger), 16);
  private SimRaftNode leader;
  private SimRaftNode one;
  private SimRaftNode other;

  @BeforeEach
  void becomeIdle() {
    simulation.runFor(5 * SECOND);
    leader = cluster.leader(ledger).orElseThrow();
    one = cluster.node(leader.id() % 3 + 1);
    other = cluster.node(one.id() % 3 + 1);
  }

  @Test
  void healthyLinksAreLeftAlone() {
    simulation.runFor(MINUTE);

    assertNoAlarm();
  }

  @Test
  void bothEndsLogACutOnceAndItsRepairOnce() {
    cut();
    simulation.runFor(NOTICED_NANOS);
    assertThat(one.notices()).hasSize(1);
    simulation.runFor(MINUTE);
    simulation.network().heal();
    simulation.runFor(2 * SECOND);

    assertDownThenUp(one, other);
    assertDownThenUp(other, one);
    assertThat(leader.notices()).isEmpty();
  }

  @Test
  void theSenderNoticesAOneWayCut() {
    simulation.network().oneWay(one.process(), other.process());
    simulation.runFor(NOTICED_NANOS);

    assertThat(one.notices())
        .containsExactly(
            link(one, other) + " is down: its frames arrive, but it does not respond to ours");
    assertThat(other.notices())
        .singleElement()
        .asString()
        .startsWith(link(other, one) + " is down");
  }

  @Test
  void theMetricCountsUnreachablePeers() {
    other.crash(true);
    simulation.runFor(NOTICED_NANOS);
    assertThat(simulation.meter().gauged("flotilla_raft_peers_unreachable")).isEqualTo(1);

    other.restart();
    simulation.runFor(3 * SECOND);
    assertThat(simulation.meter().gauged("flotilla_raft_peers_unreachable")).isZero();
  }

  @Test
  void aHalfOpenConnectionIsReplacedBeforeTheGroupNeedsIt() {
    simulation.network().halfOpen(one.process(), other.process());
    simulation.runFor(NOTICED_NANOS);

    assertThat(simulation.meter().counted("flotilla_raft_reconnects_total")).isPositive();
    assertFailover();
  }

  @Test
  void aSlowConnectionIsOpenedBeforeTheGroupNeedsIt() {
    one.process().connectIn(MINUTE / 2);
    simulation.network().halfOpen(one.process(), other.process());
    simulation.runFor(MINUTE);

    assertDownThenUp(one, other);
    assertFailover();
  }

  @Test
  void aPausedNodeDoesNotBlameItsPeers() {
    one.process().pause(MINUTE);
    simulation.runFor(MINUTE + NOTICED_NANOS);

    assertThat(one.notices()).isEmpty();
    assertDownThenUp(other, one);
  }

  @Test
  void aNodeWithoutASharedGroupIsNotWatched() {
    cluster.onLoop(one, () -> one.host().close(ledger.id()));
    cut();
    simulation.runFor(MINUTE);

    assertThat(one.notices()).isEmpty();
  }

  private void cut() {
    simulation.network().partition(List.of(one.process()), List.of(other.process()));
  }

  private void assertNoAlarm() {
    cluster.nodes().forEach(node -> assertThat(node.notices()).isEmpty());
    assertThat(simulation.meter().counted("flotilla_raft_reconnects_total")).isZero();
  }

  private void assertFailover() {
    cluster.leader(ledger).orElseThrow().crash(true);
    assertThat(simulation.runUntil(() -> cluster.leader(ledger).isPresent(), 2 * SECOND)).isTrue();
  }

  private static void assertDownThenUp(SimRaftNode from, SimRaftNode to) {
    assertThat(from.notices())
        .satisfiesExactly(
            line -> assertThat(line).startsWith(link(from, to) + " is down: "),
            line -> assertThat(line).isEqualTo(link(from, to) + " is up again"));
  }

  private static String link(SimRaftNode from, SimRaftNode to) {
    return "the link from node "
        + from.id()
        + " to node "
        + to.id()
        + " ("
        + to.peerAddress()
        + ")";
  }
}
