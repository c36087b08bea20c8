package io.flotilla.bench.simulation.lab;

import java.util.function.BiConsumer;

/**
 * One lab scenario. It is stateless: the same options give the same output.
 *
 * @param name the name on the command line
 * @param claim what it shows, in a sentence
 */
public record LabScenario(String name, String claim, BiConsumer<Story, LabOptions> script) {
  /** Runs the scenario and narrates it to {@code story}. */
  public void tell(Story story, LabOptions options) {
    script.accept(story, options);
  }
}
