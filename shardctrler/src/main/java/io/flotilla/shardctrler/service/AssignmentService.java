package io.flotilla.shardctrler.service;

import com.google.common.collect.Maps;
import io.flotilla.base.call.Reply;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.internal.v1.ReplicasResponse;
import io.flotilla.shardctrler.command.CtrlCommand;
import io.flotilla.shardctrler.command.CtrlCommand.Assign;
import io.flotilla.shardctrler.command.CtrlCommand.Replace;
import io.flotilla.shardctrler.routing.Failures;
import io.flotilla.shardctrler.service.ControllerReplica.Drivers;
import io.flotilla.shardctrler.state.ControllerMachine;
import io.flotilla.shardctrler.survey.ShardLoads;
import io.flotilla.shardctrler.survey.Survey;
import io.flotilla.v1.ChangeResponse;
import io.flotilla.v1.MoveRequest;
import io.flotilla.v1.ReplaceRequest;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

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
  private final Supplier<Optional<Drivers>> drivers;

  AssignmentService(
      EventLoop loop,
      ControllerLog log,
      ControllerMachine machine,
      Survey survey,
      ChangeService changes,
      Supplier<Optional<Drivers>> drivers) {
    this.loop = loop;
    this.log = log;
    this.machine = machine;
    this.survey = survey;
    this.changes = changes;
    this.drivers = drivers;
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
    survey
        .before(reply.call())
        .replicas(
            nodesToAsk(replace),
            replicas -> {
              Optional<String> shortage =
                  ShardLoads.shortage(Maps.filterKeys(replicas, node -> node == replace.to()));
              if (shortage.isPresent()) {
                reply.fail(Failures.invalid(shortage.get() + ", so it takes no replica"));
              } else if (settlesDifference(replace, replicas.values())) {
                replaceDespiteDifference(replace, reply);
              } else {
                changes.change(replace, reply);
              }
            });
  }

  /** The old node may be dead, and its peers know if it differs from them. */
  private List<NodeAddress> nodesToAsk(Replace replace) {
    Optional<GroupMembers> group =
        Optional.ofNullable(machine.state().map().groups().get(replace.gid()));
    Set<Integer> nodes = new TreeSet<>(group.map(GroupMembers::nodeIds).orElse(List.of()));
    nodes.remove(replace.from());
    nodes.add(replace.to());
    return machine.state().nodes().values().stream()
        .filter(each -> nodes.contains(each.node()))
        .toList();
  }

  /** A replacement that is ordered after an alarm is how an operator chooses between replicas. */
  private static boolean settlesDifference(Replace replace, Collection<ReplicasResponse> answers) {
    return answers.stream()
        .flatMap(node -> node.getReplicasList().stream())
        .filter(replica -> replica.getGid() == replace.gid())
        .anyMatch(replica ->
            replica.getDivergedCount() > 1 || replica.getDivergedList().contains(replace.from()));
  }

  private void replaceDespiteDifference(Replace replace, Reply<ChangeResponse> reply) {
    String warning =
        "the replicas of group "
            + replace.gid()
            + " differ, and the new one copies the leader's data";
    log.change(
        replace,
        reply::fail,
        result -> {
          drivers.get().ifPresent(each -> each.replacements().acceptDifference(replace.gid()));
          reply.answer(ChangeService.response(result).addWarnings(warning).build());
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
        "group %d has no reachable leader, and cannot take shard %d%s",
        assign.gid(),
        assign.shard(),
        silent.isEmpty() ? "" : "; the controller gets no response from nodes " + silent);
  }
}
