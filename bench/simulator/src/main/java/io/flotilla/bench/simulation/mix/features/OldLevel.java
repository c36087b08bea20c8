package io.flotilla.bench.simulation.mix.features;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.judge.Truth;
import io.flotilla.bench.simulation.mix.Activity;
import io.flotilla.bench.simulation.mix.Feature;
import io.flotilla.bench.simulation.mix.Run;
import io.flotilla.bench.simulation.model.Exchange;
import io.flotilla.bench.simulation.model.Moment;
import io.flotilla.bench.simulation.model.ReferenceModel;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.state.Seats;
import io.flotilla.v1.TransactRequest;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * One node announces an older feature level, until it is upgraded in the middle of the faults. From
 * another moment on, which may be too early, an operator tries to finish the upgrade.
 */
final class OldLevel implements Activity {
  private static final long RETRY_NANOS = 500_000_000L;

  private final RandomGenerator random;
  private int node;
  private int level;
  private Optional<Moment> upgrade = Optional.empty();
  private Optional<Moment> firstFinish = Optional.empty();

  OldLevel(RandomGenerator random) {
    this.random = random;
  }

  @Override
  public void install(Run run) {
    // These features cannot begin below the third level.
    boolean needsThird =
        Stream.of(Feature.USERS, Feature.PLACEMENT, Feature.LIST_TRANSACTIONS).anyMatch(run::has);
    level =
        random.nextInt(needsThird ? FeatureLevel.THIRD : FeatureLevel.FIRST, FeatureLevel.LATEST);
    node = 1 + random.nextInt(run.cluster.config().controllers());
    run.cluster
        .nodes()
        .get(node - 1)
        .configureMore(config -> upgrade.isEmpty() ? config.withFeatureLevel(level) : config);
  }

  @Override
  public void start(Run run, long nanos) {
    run.simulation.at(random.nextLong(nanos), "upgrade", () -> upgrade(run));
    run.simulation.at(random.nextLong(nanos), "finish the upgrade", () -> askToFinish(run));
    run.truth.listen(
        new Truth.Listener() {
          @Override
          public void decided(ControllerState state) {
            Check.that(
                firstFinish.isPresent() || state.featureLevel() <= level,
                "feature levels: the level has risen by itself");
            if (upgrade.isEmpty() && state.featureLevel() > level) {
              requireNoReplica(state);
              upgrade(run);
            }
          }
        });
  }

  /**
   * The level may rise without a node that has lost all its replicas. That node needs the upgrade.
   */
  private void requireNoReplica(ControllerState state) {
    Check.that(
        Stream.concat(state.group(Seats.GID).stream(), state.map().groups().values().stream())
            .noneMatch(group -> group.isOn(node)),
        "feature levels: the level has risen above that of node%d, which has a replica",
        node);
  }

  /** The nemesis starts the node again. */
  private void upgrade(Run run) {
    if (upgrade.isEmpty()) {
      upgrade = Optional.of(run.applied.ledger().now());
      run.cluster.nodes().get(node - 1).process().crash(false);
    }
  }

  private void askToFinish(Run run) {
    if (firstFinish.isEmpty()) {
      firstFinish = Optional.of(run.applied.ledger().now());
    }
    if (!run.cluster.hasReachedLatestLevel()) {
      run.then(
          run.cluster.operator().admin().finishUpgrade(),
          done -> run.simulation.at(RETRY_NANOS, "finish the upgrade", () -> askToFinish(run)));
    }
  }

  @Override
  public void finish(Run run) {
    run.cluster.awaitLatestLevel();
  }

  @Override
  public void judge(Run run, ReferenceModel model) {
    long millis = Math.max(upgrade.orElseThrow().millis(), firstFinish.orElseThrow().millis());
    for (Exchange call : run.load.history()) {
      Check.that(
          levelOf(call) <= level || !call.isAnswered() || call.end().millis() >= millis,
          "feature levels: an old node could not apply %s",
          call);
    }
    run.reached("call refused at an old level", call -> call.isRefused(Code.UNSUPPORTED));
    run.reached(
        "call answered at an old level", call -> call.isAnswered() && call.end().millis() < millis);
  }

  /** The lowest level at which the call may be answered. */
  private static int levelOf(Exchange call) {
    if (Increments.needsSixthLevel(call)) {
      return FeatureLevel.SIXTH;
    }
    if (TimedRequests.keepsLifetime(call)) {
      return FeatureLevel.FIFTH;
    }
    if (Ranges.needsFourthLevel(call)) {
      return FeatureLevel.FOURTH;
    }
    boolean needsThird =
        call.request() instanceof TransactRequest
            || call.outcome().hasPutWith()
            || call.outcome().hasIncrement()
            || call.outcome().hasLease();
    return needsThird ? FeatureLevel.THIRD : FeatureLevel.FIRST;
  }
}
