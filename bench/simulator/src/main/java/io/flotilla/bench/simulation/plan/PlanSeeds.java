package io.flotilla.bench.simulation.plan;

import io.flotilla.bench.simulation.cluster.Liveness;
import io.flotilla.raft.RaftConfig;
import io.flotilla.sim.plan.Action;
import io.flotilla.sim.plan.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/**
 * A plan that has been played as written. That run shows how long each step takes, so that a seed
 * can aim its failure at one. Several threads may play seeds at once.
 */
public final class PlanSeeds {
  /** A move or a copy of the simulation's few keys ends about so long after it was decided. */
  private static final long CHANGE_NANOS = 30_000_000L;

  private final Setup setup;
  private final Outcome asWritten;
  private final List<Step> turns;
  private final List<Step> steps;

  /** Plays the steps without a further failure. None of them may run a command. */
  public PlanSeeds(Setup setup, List<Step> plan) {
    this.setup = setup;
    this.asWritten = new SimulatedRun(setup, 0, Optional.empty()).run(plan);
    this.turns = asWritten.turns().stream().map(Outcome.Turn::step).toList();
    this.steps = turns.stream().distinct().toList();
  }

  public Outcome asWritten() {
    return asWritten;
  }

  /** Each step that was played, once. */
  public List<Step> steps() {
    return steps;
  }

  /** The seeds take the steps in turn, so that a short step gets as many as a long one. */
  public Step stepOf(long seed) {
    return steps.get(Math.floorMod(seed - 1, steps.size()));
  }

  /** Plays the plan with this seed's failure. The plan must have ended as written. */
  public Outcome play(long seed) {
    return new SimulatedRun(setup, seed, Optional.of(draw(seed))).run(turns);
  }

  /** How long a failure lasts. A group that keeps its majority serves again well before its end. */
  public long failureNanos() {
    Map<String, String> settings = new TreeMap<>();
    long election = setup.timing().apply(settings).electionMaxNanos();
    for (Step step : steps) {
      if (step.action() instanceof Action.Roll roll) {
        settings.putAll(roll.settings());
        election = Math.max(election, setup.timing().apply(settings).electionMaxNanos());
      }
    }
    // Shorter elections do not shorten the clients' own timeouts.
    return Liveness.SERVED_TIMEOUTS * Math.max(election, RaftConfig.DEFAULT.electionMaxNanos());
  }

  private ExtraFailure draw(long seed) {
    RandomGenerator random = new SplittableRandom(seed);
    int[] rounds =
        IntStream.range(0, turns.size()).filter(at -> turns.get(at).equals(stepOf(seed))).toArray();
    int index = rounds[random.nextInt(rounds.length)];
    Outcome.Turn turn = asWritten.turns().get(index);
    // A step mostly waits, so half of the failures follow a decision of the controller closely.
    boolean isAimed = turn.decisions() > 0 && random.nextBoolean();
    ExtraFailure.Kind[] kinds = ExtraFailure.Kind.values();
    return new ExtraFailure(
        index,
        isAimed ? 1 + random.nextLong(turn.decisions()) : 0,
        random.nextLong(isAimed ? CHANGE_NANOS : turn.nanos()),
        (seed - 1) / steps.size(),
        kinds[random.nextInt(kinds.length)],
        failureNanos());
  }
}
