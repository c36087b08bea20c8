package io.flotilla.bench.load;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One measured load, with what is needed to judge its figures. Immutable.
 *
 * @param sliceRates the operations per second in equal parts of the measured time
 */
public record Trial(
    LoadConfig load, LoadReport report, List<Double> sliceRates, ClientUse client, WarmUp warmUp) {
  double warmUpSeconds() {
    return warmUp.seconds() + load.warmupSeconds();
  }

  List<LoadReport> reportsWithWarmUp() {
    return Stream.concat(warmUp.steps().stream(), Stream.of(report)).toList();
  }

  /** Why the figures may not be those of the cluster. */
  public List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    String name = "with " + load.concurrency() + " in flight, ";
    if (warmUp.end() == WarmUp.End.UNSTEADY) {
      warnings.add(name + "the warm-up ended before the speed was steady");
    }
    client.warning().ifPresent(warning -> warnings.add(name + warning));
    return warnings;
  }
}
