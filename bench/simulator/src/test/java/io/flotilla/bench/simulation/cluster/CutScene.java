package io.flotilla.bench.simulation.cluster;

import static io.flotilla.bench.simulation.cluster.TransactionScene.SECOND;

import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.internal.v1.CutRoundRequest;
import io.flotilla.internal.v1.CutRoundRequest.Round;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** A {@link TransactionScene} in which a test can stop a round of a cut on its way to a group. */
final class CutScene {
  static final long MILLI = SECOND / 1_000;

  final TransactionScene world = new TransactionScene();
  final Scene scene = world.scene;
  final FlotillaClient client = world.client;

  CutScene() {
    scene.cluster().awaitLatestLevel();
  }

  /** Asks for a cut, and returns when {@code round} has reached the leader of {@code gid}. */
  <T> Stopped<T> stop(Round round, int gid, Supplier<CompletableFuture<T>> ask) {
    return stop(round, gid, request -> request, ask);
  }

  /** The same, while {@code change} alters all rounds. */
  <T> Stopped<T> stop(
      Round round,
      int gid,
      UnaryOperator<CutRoundRequest> change,
      Supplier<CompletableFuture<T>> ask) {
    List<Runnable> stopped = new ArrayList<>();
    int leader = scene.leader(gid).orElseThrow();
    for (ClusterNode node : scene.cluster().nodes()) {
      node.interceptCuts(
          (request, deliver) -> {
            if (stopped.isEmpty() && node.id() == leader && request.getRound() == round) {
              stopped.add(() -> deliver.accept(change.apply(request)));
            } else {
              deliver.accept(change.apply(request));
            }
          });
    }
    CompletableFuture<T> call = ask.get();
    scene.until("the round is stopped", () -> !stopped.isEmpty());
    scene.pass(10 * MILLI);
    return new Stopped<>(call, stopped.get(0));
  }

  /** The failure of a cut with a deadline. */
  FlotillaException failureWithin(long millis) {
    return failureOf(client.withDeadline(Duration.ofMillis(millis)).cut());
  }

  FlotillaException failureOf(CompletableFuture<?> call) {
    Throwable failure = scene.await(call.handle((result, thrown) -> thrown));
    scene.require("the call fails", failure instanceof FlotillaException);
    return (FlotillaException) failure;
  }

  long counted(String name) {
    return world.simulation.meter().counted("flotilla_cut_" + name + "_total");
  }

  /** A call, and what lets its stopped round go on. */
  record Stopped<T>(CompletableFuture<T> call, Runnable resume) {}
}
