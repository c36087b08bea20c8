package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.RaftConfig;
import io.flotilla.sim.Simulation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a running node notices of its identity. */
final class NodeFilesTest {
  @Test
  void damagedOrDeletedIdentityIsNamedAndTheNodeKeepsRunning() throws DiskException {
    Simulation simulation = new Simulation(1);
    LedgerGroup ledger = new LedgerGroup(new GroupId(1, 1));
    SimRaftCluster cluster =
        new SimRaftCluster(simulation, 1, RaftConfig.FAST, List.of(ledger), 100);
    simulation.runFor(SimRaftCluster.SECOND);
    SimRaftNode node = cluster.node(1);
    assertThat(node.fileFault()).isEmpty();

    node.process().disk().flipBit(IdentityFile.NAME, 0);
    assertThat(node.fileFault()).get().asString().startsWith("identity.json is not readable");
    node.process().disk().delete(IdentityFile.NAME);
    assertThat(node.fileFault()).contains("its file identity.json is missing");
    assertThat(cluster.leader(ledger)).contains(node);
  }
}
