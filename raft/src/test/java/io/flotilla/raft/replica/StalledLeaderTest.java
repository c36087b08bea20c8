package io.flotilla.raft.replica;

import static io.flotilla.raft.host.SimRaftCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.ProposeResult;
import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.host.HostObserver;
import io.flotilla.raft.host.LedgerGroup;
import io.flotilla.raft.host.SimRaftCluster;
import io.flotilla.raft.host.SimRaftNode;
import io.flotilla.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A leader whose followers answer heartbeats, but whose entries get nowhere. */
final class StalledLeaderTest {
  private final Simulation simulation = new Simulation(1);
  private final LedgerGroup ledger = new LedgerGroup(new GroupId(1, 1));
  private final SimRaftCluster cluster =
      new SimRaftCluster(simulation, 3, RaftConfig.DEFAULT, List.of(ledger), 0);
  private final List<String> reports = new ArrayList<>();
  private final List<ProposeResult<Long>> results = new ArrayList<>();
  private SimRaftNode leader;

  @BeforeEach
  void elect() {
    simulation.runFor(3 * SECOND);
    leader = cluster.leader(ledger).orElseThrow();
    leader
        .host()
        .observeWith(
            new HostObserver() {
              @Override
              public void stalled(GroupId group, String state) {
                reports.add(state);
              }
            });
  }

  @Test
  void itReportsItsStateAndAnotherLeaderCommits() {
    leader.lose(
        message -> message instanceof Message.AppendEntries append && !append.entries().isEmpty());

    propose(leader, 1);
    simulation.runFor(10 * SECOND);

    assertThat(reports).singleElement().asString().contains("last 2, durable 2, committed 1");
    assertThat(results).containsExactly(new ProposeResult.Unknown<>());
    assertThat(
            simulation.runUntil(
                () -> cluster.leader(ledger).filter(next -> next != leader).isPresent(),
                60 * SECOND))
        .isTrue();
    propose(cluster.leader(ledger).orElseThrow(), 1);
    simulation.runFor(SECOND);
    assertThat(results).last().isInstanceOf(ProposeResult.Applied.class);
  }

  @Test
  void itStaysIfFullDisksExplainTheStall() {
    int terms = ledger.terms();
    for (SimRaftNode node : cluster.nodes()) {
      if (node != leader) {
        node.process().disk().capacity(node.process().disk().used());
      }
    }

    for (int i = 0; i < 400; i++) {
      propose(leader, 1_000);
      simulation.runFor(SECOND / 10);
    }

    assertThat(reports).hasSize(1);
    assertThat(cluster.leader(ledger)).contains(leader);
    assertThat(ledger.terms()).isEqualTo(terms);
  }

  @Test
  @Tag("slow")
  void aBusyLeaderIsNotStalled() {
    for (int i = 0; i < 20_000; i++) {
      propose(leader, 1);
      simulation.runFor(SECOND / 2_000);
    }

    assertThat(reports).isEmpty();
    assertThat(cluster.leader(ledger)).contains(leader);
  }

  private void propose(SimRaftNode node, int bytes) {
    cluster.onLoop(
        node,
        () ->
            cluster
                .replica(node.id(), ledger)
                .propose(ByteString.copyFrom(new byte[bytes]), results::add));
  }
}
