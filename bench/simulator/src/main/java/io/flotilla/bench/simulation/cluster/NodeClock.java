package io.flotilla.bench.simulation.cluster;

import io.flotilla.base.runtime.WallClock;
import io.flotilla.sim.Simulation;

/** The wall clock of a simulated machine. It outlives the machine's processes. */
final class NodeClock implements WallClock {
  private final Simulation simulation;
  private long errorMillis;
  private long sleptMillis;

  NodeClock(Simulation simulation) {
    this.simulation = simulation;
  }

  void skew(long millis) {
    errorMillis = millis;
  }

  void wakeAfter(long millis) {
    sleptMillis += millis;
  }

  @Override
  public long millis() {
    return SimCluster.trueMillis(simulation) + errorMillis + sleptMillis;
  }

  @Override
  public long suspendedMillis() {
    return sleptMillis;
  }
}
