package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.raft.GroupId;
import io.flotilla.raft.RaftConfig;
import io.flotilla.sim.Simulation;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes that start together tick together, so some of their groups time out at the same moment. */
@Tag("slow")
class TiedElectionTest {
  private static final long SECOND = SimRaftCluster.SECOND;

  /** About one group in eight draws the same tick on two nodes. */
  private static final int GROUPS = 60;

  @ParameterizedTest(name = "{1} of {0} nodes")
  @CsvSource({"3, 2", "5, 3"})
  void aBareMajorityElectsInOneTerm(int size, int majority) {
    Simulation simulation = new Simulation(1);
    List<LedgerGroup> ledgers =
        IntStream.rangeClosed(1, GROUPS)
            .mapToObj(gid -> new LedgerGroup(new GroupId(gid, 1)))
            .toList();
    SimRaftCluster cluster = new SimRaftCluster(simulation, size, RaftConfig.DEFAULT, ledgers, 16);
    simulation.runFor(3 * SECOND);
    List<Long> nextTerms = terms(cluster).stream().map(term -> term + 1).toList();

    cluster.nodes().forEach(node -> node.crash(false));
    cluster.nodes().subList(0, majority).forEach(SimRaftNode::restart);
    simulation.runFor(3 * SECOND);

    assertThat(ledgers).allMatch(ledger -> cluster.leader(ledger).isPresent());
    assertThat(terms(cluster)).isEqualTo(nextTerms);
  }

  private static List<Long> terms(SimRaftCluster cluster) {
    return cluster.ledgers().stream()
        .map(ledger -> cluster.replica(1, ledger).status().term())
        .toList();
  }
}
