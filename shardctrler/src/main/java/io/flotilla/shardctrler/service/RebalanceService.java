package io.flotilla.shardctrler.service;

import io.flotilla.base.call.Reply;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.internal.v1.ReplicasResponse;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlResult.Changed;
import io.flotilla.shardctrler.rebalance.Load;
import io.flotilla.shardctrler.routing.Failures;
import io.flotilla.shardctrler.state.ControllerMachine;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.shardctrler.survey.ShardLoads;
import io.flotilla.shardctrler.survey.Survey;
import io.flotilla.v1.PlannedMove;
import io.flotilla.v1.RebalanceRequest;
import io.flotilla.v1.RebalanceResponse;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** Serves rebalance requests and estimates their cost. Owned by the loop. */
final class RebalanceService {
  /** The assumed copy rate of a group on a busy machine. */
  private static final long BYTES_PER_SECOND = 20_000_000;

  /** The assumed fixed cost of a move. */
  private static final double MOVE_SECONDS = 0.1;

  /** The most shards that one rebalance by load moves. The next call sees the new loads. */
  private static final int LOAD_MOVES_MAX = 16;

  /** A shard that was moved for its load stays where it is for ten minutes. */
  private static final long REST_NANOS = 600_000_000_000L;

  private final EventLoop loop;
  private final ControllerLog log;
  private final ControllerMachine machine;
  private final Survey survey;

  /** When each shard was last moved by load. Lost with the leadership, which is harmless. */
  private final TreeMap<Integer, Long> movedAt = new TreeMap<>();

  RebalanceService(EventLoop loop, ControllerLog log, ControllerMachine machine, Survey survey) {
    this.loop = loop;
    this.log = log;
    this.machine = machine;
    this.survey = survey;
  }

  /** Answers with the plan, and carries it out unless it is a dry run. */
  void serve(RebalanceRequest request, Reply<RebalanceResponse> reply) {
    log.read(
        reply,
        () ->
            survey.replicas(
                machine.state().nodes().values(), replicas -> rebalance(request, replicas, reply)));
  }

  private void rebalance(
      RebalanceRequest request,
      SortedMap<Integer, ReplicasResponse> replicas,
      Reply<RebalanceResponse> reply) {
    ControllerState state = machine.state();
    boolean isPossible = state.leaving().size() < state.map().groups().size();
    if (!isPossible) {
      reply.fail(Failures.invalid("there is no group to give shards to"));
      return;
    }
    ShardLoads loads = ShardLoads.of(state.map(), replicas);
    Optional<Integer> unknown =
        state.map().groups().keySet().stream().filter(gid -> !loads.isKnown(gid)).findFirst();
    if (request.getByLoad() && unknown.isPresent()) {
      // A group with unknown load would look idle and receive shards.
      reply.fail(Failures.unavailable("the load of group " + unknown.get() + " is not known now"));
      return;
    }
    RebalanceResponse plan =
        plan(
            state,
            request.getByLoad()
                ? machine.plannedTargets(loads.byShard(), resting(), LOAD_MOVES_MAX)
                : machine.plannedTargets(),
            loads.byShard());
    if (request.getDryRun()) {
      reply.answer(plan);
      return;
    }
    log.change(
        request.getByLoad() ? assigned(plan) : new CtrlCommand.Rebalance(),
        reply::fail,
        result -> {
          if (request.getByLoad()) {
            plan.getMovesList().forEach(move -> movedAt.put(move.getShard(), loop.nanoTime()));
          }
          long version = ((Changed) result).version();
          reply.answer(plan.toBuilder().setVersion(version).build());
        });
  }

  private static CtrlCommand assigned(RebalanceResponse plan) {
    return new CtrlCommand.AssignAll(
        plan.getMovesList().stream()
            .map(move -> new CtrlCommand.Assign(move.getShard(), move.getTo()))
            .toList());
  }

  private SortedSet<Integer> resting() {
    long now = loop.nanoTime();
    movedAt.values().removeIf(at -> now - at >= REST_NANOS);
    return movedAt.navigableKeySet();
  }

  private static RebalanceResponse plan(
      ControllerState state, List<Integer> targets, List<Load> loads) {
    RebalanceResponse.Builder plan =
        RebalanceResponse.newBuilder()
            .setVersion(state.map().version())
            .setBytesPerSecond(BYTES_PER_SECOND);
    TreeMap<Integer, Double> busy = new TreeMap<>();
    for (int shard = 0; shard < targets.size(); shard++) {
      int from = state.map().shard(shard).owner();
      int to = targets.get(shard);
      if (from != to) {
        Load load = loads.get(shard);
        double seconds = from == 0 ? 0 : MOVE_SECONDS + (double) load.bytes() / BYTES_PER_SECOND;
        busy.merge(from, seconds, Double::sum);
        busy.merge(to, seconds, Double::sum);
        plan.addMoves(
            PlannedMove.newBuilder()
                .setShard(shard)
                .setFrom(from)
                .setTo(to)
                .setOperations(load.operations())
                .setBytes(load.bytes())
                .setExpectedSeconds(seconds));
      }
    }
    // Groups copy in parallel, so the busiest one sets the duration.
    return plan.setExpectedSeconds(busy.values().stream().reduce(0.0, Math::max)).build();
  }
}
