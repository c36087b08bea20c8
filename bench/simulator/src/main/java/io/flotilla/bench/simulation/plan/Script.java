package io.flotilla.bench.simulation.plan;

import io.flotilla.bench.simulation.workload.ShardProbes;
import io.flotilla.sim.plan.Step;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * What a run plays. No step may run a command.
 *
 * @param finalSteps follow however the steps have ended
 * @param brake for a plan with abort: says which limit the cost so far exceeds. It is the rule of
 *     the real drill, which this module does not know.
 */
public record Script(
    List<Step> steps,
    List<Step> finalSteps,
    Optional<Function<ShardProbes.Cost, Optional<String>>> brake) {}
