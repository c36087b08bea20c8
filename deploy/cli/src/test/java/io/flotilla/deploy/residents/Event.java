package io.flotilla.deploy.residents;

import io.flotilla.bench.simulation.cluster.ClusterConfig;
import io.flotilla.bench.simulation.cluster.SimCluster;
import io.flotilla.sim.Simulation;
import java.util.function.Function;

/**
 * What an operator or the world does to simulated clusters.
 *
 * @param script starts the clusters and the residents, and returns the residents after the event
 */
record Event(String name, Function<Simulation, Residents> script) {
  /** Three nodes, whose groups come from placement. */
  static final ClusterConfig USUAL = ClusterConfig.smallest().with(3, 0);

  /** Two groups on one node, which take a third of the time to simulate. */
  static final ClusterConfig ONE_NODE = ClusterConfig.smallest().with(1, 2);

  /** Starts a cluster whose addresses begin with {@code name}. */
  static SimSite site(Simulation simulation, ClusterConfig shape, String name) {
    SimCluster cluster = new SimCluster(simulation, shape, name);
    cluster.bootstrap();
    return new SimSite(cluster, name);
  }

  @Override
  public String toString() {
    return name;
  }
}
