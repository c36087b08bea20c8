package io.flotilla.bench.simulation.plan;

import io.flotilla.sim.history.Operation;
import io.flotilla.sim.plan.Step;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What one run of a plan has shown.
 *
 * @param turns the steps that have ended, in order and with each round of a repeat
 * @param victim the node that the added failure has struck
 * @param failure that failure in words; empty if there was none
 * @param hasLostMajority whether some group was without a majority for a while
 * @param outage the first step whose own faults have left a group without a majority
 * @param hasStopped whether clients were still waiting for the failed node when it returned
 * @param problem why the plan did not end, or which judge has objected
 * @param history the calls of the clients
 * @param failedInTurn how many calls have failed one after the other, not side by side
 * @param story the run in sentences
 */
public record Outcome(
    List<Turn> turns,
    OptionalInt victim,
    String failure,
    boolean hasLostMajority,
    Optional<Step> outage,
    boolean hasStopped,
    Optional<String> problem,
    List<Operation> history,
    long failedInTurn,
    List<String> story) {
  /**
   * One playing of a step.
   *
   * @param position its index in the script, and in each repeat around it. Two steps on one line
   *     can be equal, and still meet different clusters.
   * @param decisions how often the controller has decided meanwhile
   * @param running the nodes that it has left running, each of which could have failed during it
   */
  public record Turn(
      Step step,
      List<Integer> position,
      boolean isFinal,
      long nanos,
      long decisions,
      List<Integer> running) {}
}
