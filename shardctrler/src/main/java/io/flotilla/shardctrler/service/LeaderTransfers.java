package io.flotilla.shardctrler.service;

import io.flotilla.base.call.GroupCalls;
import io.flotilla.base.call.InternalApi;
import io.flotilla.base.call.Reply;
import io.flotilla.base.rpc.Rpc;
import io.flotilla.base.rpc.RpcFailure;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.internal.v1.GroupTransferRequest;
import io.flotilla.internal.v1.GroupTransferResponse;
import io.flotilla.raft.RaftGroup;
import io.flotilla.raft.TransferResult;
import io.flotilla.shardctrler.routing.Failures;
import io.flotilla.shardctrler.state.ControllerState;
import io.flotilla.v1.TransferLeaderRequest;
import io.flotilla.v1.TransferLeaderResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Transfers a group's leadership to a named node: directly for the controller's group, through its
 * leader for any other. Idempotent. Owned by the loop.
 */
final class LeaderTransfers {
  /** Longer than any election timeout, so the old leader has given up or is gone by then. */
  private static final long TIMEOUT_NANOS = 3_000_000_000L;

  private final RaftGroup<?> controller;
  private final Supplier<ControllerState> state;
  private final GroupCalls groups;

  LeaderTransfers(
      EventLoop loop, Rpc rpc, RaftGroup<?> controller, Supplier<ControllerState> state) {
    this.controller = controller;
    this.state = state;
    this.groups = new GroupCalls(loop, rpc, TIMEOUT_NANOS);
  }

  void serve(TransferLeaderRequest request, Reply<TransferLeaderResponse> reply) {
    transfer(
        request.getGid(),
        request.getNode(),
        result -> answer(result, warnings(request), reply),
        reply::fail);
  }

  private List<String> warnings(TransferLeaderRequest request) {
    ControllerState now = state.get();
    boolean hasBetter =
        now.group(request.getGid()).stream()
            .flatMap(group -> group.nodeIds().stream())
            .anyMatch(node -> now.leaderRank(node) < now.leaderRank(request.getNode()));
    return hasBetter
        ? List.of(
            "the group returns to a better leader zone as soon as that zone is healthy;"
                + " change the order with 'ctl placement --leader-zones'")
        : List.of();
  }

  /** Calls exactly one of the two callbacks. */
  void transfer(int gid, int node, Consumer<TransferResult> then, Consumer<RpcFailure> onFailure) {
    if (gid == controller.id().gid()) {
      controller.transferLeader(node, then::accept);
      return;
    }
    Optional<GroupMembers> group = Optional.ofNullable(state.get().map().groups().get(gid));
    if (group.isEmpty()) {
      onFailure.accept(Failures.invalid("there is no group " + Integer.toUnsignedString(gid)));
    } else if (!group.get().isOn(node)) {
      onFailure.accept(Failures.invalid("node " + node + " has no replica of group " + gid));
    } else {
      Consumer<TransferResult> confirm =
          first -> {
            if (first instanceof TransferResult.Done done && done.leader() == node) {
              // The new leader must know that it was chosen, so that it keeps the leadership.
              ask(group.get(), node, then, onFailure);
            } else {
              then.accept(first);
            }
          };
      ask(group.get(), node, confirm, onFailure);
    }
  }

  private void ask(
      GroupMembers group, int node, Consumer<TransferResult> then, Consumer<RpcFailure> onFailure) {
    groups.ask(
        group,
        InternalApi.Group.TRANSFER_LEADER,
        GroupTransferRequest.newBuilder()
            .setGid(group.gid())
            .setIncarnation(group.incarnation())
            .setNode(node)
            .build(),
        LeaderTransfers::read,
        said -> {
          if (said.isPresent()) {
            then.accept(said.get());
          } else {
            onFailure.accept(
                Failures.unavailable("no leader of group " + group.gid() + " responds"));
          }
        });
  }

  private static GroupCalls.Heard<TransferResult> read(GroupTransferResponse response) {
    return switch (response.getResultCase()) {
      case LEADER -> GroupCalls.Heard.answer(new TransferResult.Done(response.getLeader()));
      case INVALID -> GroupCalls.Heard.answer(new TransferResult.Invalid(response.getInvalid()));
      case BUSY -> GroupCalls.Heard.answer(new TransferResult.Busy(response.getBusy()));
      case TIMED_OUT -> GroupCalls.Heard.answer(new TransferResult.TimedOut());
      case ELSEWHERE -> GroupCalls.Heard.notLeader(response.getElsewhere());
      case UNKNOWN, RESULT_NOT_SET -> GroupCalls.Heard.answer(new TransferResult.Unknown());
    };
  }

  private static void answer(
      TransferResult result, List<String> warnings, Reply<TransferLeaderResponse> reply) {
    switch (result) {
      case TransferResult.Done done ->
          reply.answer(
              TransferLeaderResponse.newBuilder()
                  .setLeader(done.leader())
                  .addAllWarnings(warnings)
                  .build());
      case TransferResult.Invalid invalid -> reply.fail(Failures.invalid(invalid.why()));
      case TransferResult.Busy busy -> reply.fail(Failures.busy(busy.why()));
      case TransferResult.TimedOut _ ->
          reply.fail(Failures.unavailable("the node did not take over in time; the leader stays"));
      case TransferResult.NotLeader _ ->
          reply.fail(Failures.unavailable("this node does not lead the controller"));
      case TransferResult.Unknown _ ->
          reply.fail(Failures.unknown("leadership was lost, and the new leader is not known yet"));
    }
  }
}
