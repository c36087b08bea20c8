package io.flotilla.bench.simulation.plan;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.text.Reasons;
import io.flotilla.bench.simulation.judge.Truth;
import io.flotilla.bench.simulation.seed.Failure;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.bench.simulation.workload.ShardProbes;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.sim.Simulation;
import io.flotilla.sim.history.Operation;
import io.flotilla.sim.plan.Action;
import io.flotilla.sim.plan.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** One run of a plan under load, from the birth of the cluster to the check of its history. */
final class SimulatedRun implements Truth.Listener {
  /** Each group gets a call so often, which is how much too short a measured pause can be. */
  private static final long PROBE_NANOS = 200_000_000L;

  /** The clients run so long before the first step and after the last. */
  private static final long MARGIN_NANOS = 500_000_000L;

  private static final long LIMIT_NANOS = Step.DEFAULT_LIMIT.toNanos();

  private final Setup setup;
  private final Simulation simulation;
  private final Scene scene;
  private final SimMachines machines;
  private final Story story;
  private final StepPlayer player;
  private final ShardProbes probes;
  private final Optional<ExtraFailure> extra;
  private final List<Outcome.Turn> turns = new ArrayList<>();

  /** The failure, from the start of its step until it strikes. */
  private Optional<ExtraFailure> due = Optional.empty();

  private long decisions;
  private String failure = "";
  private boolean hasLostMajority;
  private boolean hasStopped;
  private boolean isLoaded = true;

  SimulatedRun(Setup setup, long seed, Optional<ExtraFailure> extra) {
    this.setup = setup;
    this.extra = extra;
    this.simulation = new Simulation(seed);
    this.scene = new Scene(simulation, setup.config());
    this.machines = new SimMachines(scene, setup.zones());
    this.story = new Story(simulation);
    this.player = new StepPlayer(scene, machines, setup, story);
    this.probes = new ShardProbes(scene.cluster());
    scene.watch().add(story);
    scene.truth().listen(story);
    scene.truth().listen(this);
  }

  Outcome run(List<Step> steps) {
    Optional<String> problem = Optional.empty();
    try {
      player.begin("the start of the cluster", LIMIT_NANOS);
      player.createCluster();
      story.begin(player.groups());
      probe(0);
      scene.pass(MARGIN_NANOS);
      steps.forEach(this::play);
      scene.pass(MARGIN_NANOS);
      finish();
    } catch (StepPlayer.Unfinished unfinished) {
      problem = Optional.of(Reasons.of(unfinished));
    } catch (AssertionError broken) {
      Failure found = Failure.of(simulation.seed(), simulation.now(), simulation.trace(), broken);
      story.tell(found.text());
      problem = Optional.of("Flotilla has broken one of its own rules: " + found.rule());
    }
    story.tell(problem.orElse("the plan has ended, and the history is linearizable"));
    return new Outcome(
        turns, failure, hasLostMajority, hasStopped, problem, calls(), story.lines());
  }

  @Override
  public void decided(ControllerState state) {
    decisions++;
    armFailure();
  }

  private void play(Step step) {
    long startNanos = simulation.now();
    if (step.action() instanceof Action.Repeat repeat) {
      long endNanos = startNanos + repeat.atLeast().toNanos();
      for (int round = 0; round < repeat.times() || simulation.now() < endNanos; round++) {
        repeat.steps().forEach(this::play);
      }
      return;
    }
    String name = step.place() + ": '" + step.name() + "'";
    story.tell(name + " begins");
    decisions = 0;
    due = extra.filter(drawn -> drawn.turn() == turns.size());
    armFailure();
    player.begin(name, step.limit().toNanos() + due.map(ExtraFailure::nanos).orElse(0L));
    player.play(step);
    // Every step takes some time, or a repeat might never end.
    scene.pass(StepPlayer.POLL_NANOS);
    strike();
    // The next step waits for the repair, so that each step answers only for its own risk.
    player.begin("the recovery after " + name, LIMIT_NANOS);
    player.until("the failure lasts", () -> !machines.hasFailure());
    machines.ids().stream().filter(machines::shouldRun).forEach(player::awaitReady);
    turns.add(new Outcome.Turn(step, simulation.now() - startNanos, decisions));
  }

  /** A call that is still open has waited until now. */
  private List<Operation> calls() {
    return probes.recorder().lines().stream()
        .map(Operation.class::cast)
        .map(call -> call.returned().isPresent() ? call : call.unknown(simulation.now()))
        .toList();
  }

  private void armFailure() {
    due.filter(drawn -> drawn.decisions() == decisions)
        .ifPresent(drawn -> simulation.at(drawn.delayNanos(), "one more failure", this::strike));
  }

  private void strike() {
    List<Integer> running =
        machines.ids().stream()
            .filter(id -> machines.shouldRun(id) && scene.node(id).isAlive())
            .toList();
    if (due.isEmpty() || running.isEmpty()) {
      return;
    }
    ExtraFailure drawn = due.get();
    due = Optional.empty();
    int victim = running.get(Math.floorMod(drawn.victim(), running.size()));
    failure = "node " + victim + " " + drawn.kind().text;
    story.tell("FAILURE: " + failure);
    machines.fail(victim, drawn.kind());
    simulation.at(drawn.nanos(), "the failure ends", () -> repair(victim, drawn));
  }

  private void repair(int victim, ExtraFailure drawn) {
    hasStopped = probes.hasWaited(drawn.nanos() / 2);
    story.tell(
        "REPAIR: node " + victim + " returns" + (hasStopped ? "; clients are still waiting" : ""));
    machines.repair(victim);
  }

  /** Calls the next shard of each group, and every moving one. It also counts the voters. */
  private void probe(int round) {
    if (!isLoaded) {
      return;
    }
    ControllerState state = scene.truth().controller().orElseThrow();
    Map<Integer, List<Integer>> owned = new TreeMap<>();
    for (int shard = 0; shard < setup.shards(); shard++) {
      owned.computeIfAbsent(state.map().shard(shard).owner(), any -> new ArrayList<>()).add(shard);
    }
    owned.values().forEach(shards -> probes.call(shards.get(round % shards.size())));
    state.moves().forEach(move -> probes.call(move.shard()));
    hasLostMajority |=
        player.groups().anyMatch(group -> !player.hasMajority(group, machines::isReady));
    simulation.at(PROBE_NANOS, "the clients call", () -> probe(round + 1));
  }

  private void finish() {
    for (GroupMembers group : player.groups().toList()) {
      if (!player.hasMajority(group, any -> true)) {
        throw new StepPlayer.Unfinished(
            "the plan leaves " + Story.nameOf(group.gid()) + " without a majority");
      }
    }
    machines.restore();
    isLoaded = false;
    player.begin("the final check", LIMIT_NANOS);
    scene.settle();
    player.until("calls are open", probes::isIdle);
    probes.readAll();
    player.until("a shard serves no read", probes::isIdle);
    probes.recorder().judge();
  }
}
