package io.flotilla.bench.simulation.sites;

import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.cluster.ClusterNode;
import io.flotilla.bench.simulation.cluster.SimStandby.Job;
import io.flotilla.client.FlotillaClient;
import io.flotilla.sim.SimNode;
import io.flotilla.sim.Simulation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The faults that meet the commands of two sites, and their repair. */
final class Troubles {
  private static final long MILLI = 1_000_000;

  /** About one round trip with a commit, so that a fault also falls between two steps. */
  private static final long STEP_NANOS = 3 * MILLI;

  /** Longer than the deadline of a command's calls. */
  private static final long OUTAGE_NANOS_MAX = 4_000 * MILLI;

  private final Simulation simulation;
  private final RandomGenerator random;
  private final SitesJudge judge;
  private final Operator operator;

  /** A repair also cancels the ends of earlier faults, which would end later ones. */
  private int repairs;

  Troubles(Simulation simulation, RandomGenerator random, SitesJudge judge, Operator operator) {
    this.simulation = simulation;
    this.random = random;
    this.judge = judge;
    this.operator = operator;
  }

  /** Lets a command take a drawn number of its steps. */
  void awaitStep(Job<?> job, int stepsMax) {
    awaitStep(job, stepsMax, () -> false);
  }

  /** The same, but at most until {@code isLast} holds. */
  void awaitStep(Job<?> job, int stepsMax, BooleanSupplier isLast) {
    long goal = steps() + random.nextInt(stepsMax + 1);
    operator.await(
        job.machine() + " goes on",
        () -> steps() >= goal || !job.isRunning() || isLast.getAsBoolean());
    simulation.runFor(random.nextLong(STEP_NANOS));
  }

  private long steps() {
    return judge.primary().steps() + judge.standby().steps();
  }

  /** Kills or pauses a command, or harms a site that it needs. */
  void strike(Job<?> job, Site site) {
    switch (random.nextInt(10)) {
      case 0 -> operator.killAll();
      case 1 -> crashNode(site);
      case 2 -> crash(site, site.machines());
      case 3 -> {
        cutLink(site);
        later(simulation.network()::heal);
      }
      case 4 -> stall(job);
      case 5 -> moveShard(site);
      default -> job.kill();
    }
  }

  /** Pauses a command, for about one step or for long enough that another overtakes it. */
  void stall(Job<?> job) {
    job.machine().pause(random.nextLong(OUTAGE_NANOS_MAX >> random.nextInt(12)));
  }

  /** Crashes a node, which returns by itself. */
  void crashNode(Site site) {
    crash(site, List.of(anyOf(site.machines())));
  }

  private void crash(Site site, List<SimNode> machines) {
    machines.forEach(machine -> machine.crash(random.nextBoolean()));
    later(() -> restart(site));
  }

  /** Only commands connect the sites. Those that run now are taken to be at the other site. */
  void cutLink(Site site) {
    simulation
        .network()
        .partition(operator.running().stream().map(Job::machine).toList(), site.machines());
  }

  /** Shard 0 holds the state of the commands, so it moves most often. */
  void moveShard(Site site) {
    int shard = random.nextBoolean() ? 0 : random.nextInt(site.cluster.config().shards());
    site.cluster
        .knownMap()
        .ifPresent(
            map -> {
              var unused =
                  site.cluster
                      .operator()
                      .admin()
                      .move(shard, anyOf(List.copyOf(map.groups().keySet())));
            });
  }

  Site anySite() {
    return anyOf(judge.sites());
  }

  /** Ends all faults, and runs until both sites answer. */
  void repair() {
    repairs++;
    simulation.network().heal();
    judge.sites().forEach(Troubles::restart);
    judge.sites().forEach(this::revive);
  }

  /** Starts the dead nodes of a site, and runs until its controller and all its shards answer. */
  void revive(Site site) {
    restart(site);
    operator.await(
        site + " has started",
        () -> site.cluster.nodes().stream().allMatch(ClusterNode::isStarted));
    FlotillaClient client = site.cluster.operator();
    CompletableFuture<?> answered =
        client.admin().status().thenCompose(status -> client.reservations().look());
    operator.await(site + " answers", answered::isDone);
    Check.that(!answered.isCompletedExceptionally(), "liveness: %s fails: %s", site, answered);
  }

  private static void restart(Site site) {
    site.cluster.nodes().stream()
        .filter(node -> !node.process().isAlive())
        .forEach(ClusterNode::restart);
  }

  private void later(Runnable end) {
    int known = repairs;
    simulation.at(
        random.nextLong(OUTAGE_NANOS_MAX),
        "a site's fault ends",
        () -> {
          if (repairs == known) {
            end.run();
          }
        });
  }

  private <T> T anyOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
