package io.flotilla.shardctrler.service;

import io.flotilla.base.call.Reply;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.Assign;
import io.flotilla.shardctrler.command.CtrlCommand.Replace;
import io.flotilla.shardctrler.routing.Failures;
import io.flotilla.shardctrler.state.ControllerMachine;
import io.flotilla.shardctrler.survey.ShardLoads;
import io.flotilla.shardctrler.survey.Survey;
import io.flotilla.v1.ChangeResponse;
import io.flotilla.v1.MoveRequest;
import io.flotilla.v1.ReplaceRequest;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Assigns single shards and replicas, but only where there is room. A shard goes only to a group
 * with a leader. A shard that is moving to a dead group cannot move elsewhere until that group
 * returns, even if the move is aborted. Owned by the loop.
 */
final class AssignmentService {
  /** Longer than a group takes to elect a leader, and than this node takes to find a detour. */
  private static final long LEADER_WAIT_NANOS = 3_000_000_000L;

  private static final long RETRY_NANOS = 200_000_000L;

  private final EventLoop loop;
  private final ControllerLog log;
  private final ControllerMachine machine;
  private final Survey survey;
  private final ChangeService changes;

  AssignmentService(
      EventLoop loop,
      ControllerLog log,
      ControllerMachine machine,
      Survey survey,
      ChangeService changes) {
    this.loop = loop;
    this.log = log;
    this.machine = machine;
    this.survey = survey;
    this.changes = changes;
  }

  /** Moves a shard. The response comes before the caller's deadline. */
  void move(MoveRequest request, Reply<ChangeResponse> reply) {
    Assign assign = new Assign(request.getShard(), request.getGid());
    long until = loop.nanoTime() + Math.min(LEADER_WAIT_NANOS, reply.call().remainingNanos() / 2);
    log.read(reply, () -> assign(assign, request.getTemporary(), until, reply));
  }

  /** Moves a replica, unless the node that should take it is above its quota. */
  void replace(ReplaceRequest request, Reply<ChangeResponse> reply) {
    Replace replace = new Replace(request.getGid(), request.getFrom(), request.getTo());
    survey.replicas(
        Stream.ofNullable(machine.state().nodes().get(request.getTo())).toList(),
        replicas -> {
          Optional<String> shortage = ShardLoads.shortage(replicas);
          if (shortage.isEmpty()) {
            changes.change(replace, reply);
          } else {
            reply.fail(Failures.invalid(shortage.get() + ", so it takes no replica"));
          }
        });
  }

  private boolean isOwner(Assign assign) {
    return ownerOf(assign.shard()) == assign.gid();
  }

  /** Returns 0 for a shard that does not exist. */
  private int ownerOf(int shard) {
    ShardMap map = machine.state().map();
    return shard >= 0 && shard < map.shardCount() ? map.shard(shard).owner() : 0;
  }

  private void assign(
      Assign assign, boolean isTemporary, long untilNanos, Reply<ChangeResponse> reply) {
    Optional<GroupMembers> group =
        Optional.ofNullable(machine.state().map().groups().get(assign.gid()));
    if (group.isEmpty()) {
      changes.change(assign, reply); // The state machine refuses it.
      return;
    }
    if (isTemporary && machine.state().leaving().contains(ownerOf(assign.shard()))) {
      reply.fail(Failures.invalid("the shard could not come back, because its group is leaving"));
      return;
    }
    survey.replicas(
        group.get().nodes(),
        replicas -> {
          Optional<String> shortage = ShardLoads.shortage(replicas);
          if (shortage.isPresent() && !isOwner(assign)) {
            reply.fail(
                Failures.invalid(
                    "group " + assign.gid() + " cannot take a shard: " + shortage.get()));
          } else if (ShardLoads.of(machine.state().map(), replicas).isKnown(assign.gid())) {
            changes.change(
                isTemporary ? new CtrlCommand.AssignAll(List.of(assign)) : assign, reply);
          } else if (loop.nanoTime() - untilNanos < 0) {
            loop.schedule(RETRY_NANOS, () -> assign(assign, isTemporary, untilNanos, reply));
          } else {
            reply.fail(Failures.invalid(withoutLeader(assign, group.get(), replicas.keySet())));
          }
        });
  }

  /** A silent node may be a healthy leader, so the message names it. */
  private static String withoutLeader(Assign assign, GroupMembers group, Set<Integer> answering) {
    List<Integer> silent =
        group.nodeIds().stream().filter(node -> !answering.contains(node)).toList();
    return String.format(
        Locale.ROOT,
        "group %d has no leader that answers, and cannot take shard %d%s",
        assign.gid(),
        assign.shard(),
        silent.isEmpty() ? "" : "; the controller gets no answer from nodes " + silent);
  }
}
