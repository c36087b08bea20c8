package io.flotilla.bench.simulation.lab;

/** One lab scenario. It is stateless: the same options give the same output. */
public interface LabScenario {
  /** The name on the command line. */
  String name();

  /** What it shows, in a sentence. */
  String claim();

  /** Runs the scenario and narrates it to {@code story}. */
  void tell(Story story, LabOptions options);
}
