package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.ProposeResult;
import io.flotilla.raft.RaftConfig;
import io.flotilla.sim.Simulation;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A clean stop, like a crash, loses no acknowledged write. */
@Tag("slow")
final class CleanStopTest {
  private static final long SECOND = LabRaft.SECOND;

  private long answered;

  @Test
  void acknowledgedWritesSurviveAStopUnderLoad() {
    LedgerGroup ledger = new LedgerGroup(new GroupId(1, 1));
    Simulation simulation = new Simulation(12);
    SimRaftCluster cluster =
        new SimRaftCluster(simulation, 3, RaftConfig.FAST, List.of(ledger), 100);
    for (int round = 0; round < 10; round++) {
      assertThat(simulation.runUntil(() -> cluster.leader(ledger).isPresent(), 5 * SECOND))
          .isTrue();
      SimRaftNode leader = cluster.leader(ledger).orElseThrow();
      for (int i = 0; i < 200; i++) {
        cluster
            .replica(leader.id(), ledger)
            .propose(ByteString.copyFromUtf8(round + " " + i), this::heard);
        simulation.runFor(SECOND / 10_000);
      }
      // Stop all at once, so that only the disks hold the data.
      cluster.nodes().forEach(SimRaftNode::stop);
      simulation.runFor(SECOND / 1_000);
      cluster.nodes().forEach(node -> node.crash(true));
      cluster.nodes().forEach(SimRaftNode::restart);
      simulation.runUntil(() -> cluster.leader(ledger).isPresent(), 5 * SECOND);
      simulation.runFor(SECOND);
      assertThat(cluster.replica(1, ledger).status().applied().index())
          .isGreaterThanOrEqualTo(answered);
    }
    assertThat(answered).isGreaterThan(500);
  }

  private void heard(ProposeResult<Long> result) {
    if (result instanceof ProposeResult.Applied<Long> applied) {
      answered = Math.max(answered, applied.position().index());
    }
  }
}
