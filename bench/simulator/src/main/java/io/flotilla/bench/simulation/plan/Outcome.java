package io.flotilla.bench.simulation.plan;

import io.flotilla.sim.history.Operation;
import io.flotilla.sim.plan.Step;
import java.util.List;
import java.util.Optional;

/**
 * What one run of a plan has shown.
 *
 * @param turns the steps that have ended, in order and with each round of a repeat
 * @param failure the added failure in words; empty if there was none
 * @param hasLostMajority whether some group was without a majority for a while
 * @param hasStopped whether clients were still waiting for the failed node when it returned
 * @param problem why the plan did not end, or which judge has objected
 * @param history the calls of the clients
 * @param story the run in sentences
 */
public record Outcome(
    List<Turn> turns,
    String failure,
    boolean hasLostMajority,
    boolean hasStopped,
    Optional<String> problem,
    List<Operation> history,
    List<String> story) {
  /** One playing of a step, with its duration and the number of the controller's decisions. */
  public record Turn(Step step, long nanos, long decisions) {}
}
