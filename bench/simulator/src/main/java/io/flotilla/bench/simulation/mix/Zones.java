package io.flotilla.bench.simulation.mix;

import io.flotilla.bench.simulation.model.ReferenceModel;
import java.util.List;
import java.util.random.RandomGenerator;

/** The nodes and the clients are in three zones, or sometimes two, with unequal distances. */
final class Zones implements Activity {
  private static final long MILLI = 1_000_000L;
  private static final long ROUND_TRIP_MILLIS_MAX = 150;

  private final RandomGenerator random;
  private final List<String> names;

  Zones(RandomGenerator random) {
    this.random = random;
    this.names = random.nextInt(6) == 0 ? List.of("a", "b") : List.of("a", "b", "c");
  }

  @Override
  public void install(Run run) {
    run.cluster.spreadOver(names);
    for (int one = 0; one < names.size(); one++) {
      for (int other = 0; other < one; other++) {
        long millis = random.nextLong(1, ROUND_TRIP_MILLIS_MAX + 1);
        run.simulation.network().zones().separate(names.get(one), names.get(other), millis * MILLI);
      }
    }
  }

  @Override
  public void judge(Run run, ReferenceModel model) {}
}
