package io.flotilla.shardkv.node;

import com.google.common.collect.ImmutableList;
import io.flotilla.base.call.InternalApi.Rebuild;
import io.flotilla.base.call.LoopServer;
import io.flotilla.base.call.Reply;
import io.flotilla.base.runtime.Countdown;
import io.flotilla.client.map.ShardMaps;
import io.flotilla.internal.v1.GroupsReport;
import io.flotilla.internal.v1.GroupsReportRequest;
import io.flotilla.internal.v1.ReplicaReport;
import io.flotilla.raft.ChangeResult;
import io.flotilla.raft.Membership;
import io.flotilla.raft.ReadResult;
import io.flotilla.raft.host.NodeAccess;
import io.flotilla.raft.host.ReplicaReports;
import io.flotilla.shardkv.group.KvMachine;
import io.flotilla.shardkv.group.MoveMessages;
import io.flotilla.shardkv.rules.state.ShardState;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.function.Consumer;

/** Reports this node's map and replicas for the rebuild of a lost controller. Owned by the loop. */
final class GroupsReportService {
  /**
   * A replacement takes two decision numbers, and the next one starts only after the group has
   * committed one of them. So no request of the lost controller is this far ahead.
   */
  private static final int DECISION_GAP = 4;

  private final NodeAccess node;
  private final NodeState nodeState;

  GroupsReportService(NodeAccess node, NodeState nodeState) {
    this.node = node;
    this.nodeState = nodeState;
  }

  void bind(LoopServer server) {
    server.bind(Rebuild.GROUPS, this::serve);
  }

  private void serve(GroupsReportRequest request, Reply<GroupsReport> reply) {
    GroupsReport.Builder report = GroupsReport.newBuilder();
    Countdown.forEach(
        ImmutableList.copyOf(nodeState.groups()),
        (group, ended) ->
            examine(
                group,
                request.getSettle(),
                isConfirmed -> {
                  ReplicaReports.of(node.host(), group.raft().id())
                      .map(
                          replica -> withShards(replica, group.machine()).setConfirmed(isConfirmed))
                      .ifPresent(report::addReplicas);
                  ended.run();
                }),
        () -> {
          nodeState.map().ifPresent(map -> report.setMap(ShardMaps.encode(map).toByteString()));
          reply.answer(report.build());
        });
  }

  /** {@code then} learns whether a majority has confirmed that this node leads the group. */
  private static void examine(OpenGroup group, boolean mustSettle, Consumer<Boolean> then) {
    if (!group.isLedHere()) {
      then.accept(false);
    } else if (mustSettle) {
      settle(group, then);
    } else {
      confirm(group, then);
    }
  }

  private static void settle(OpenGroup group, Consumer<Boolean> then) {
    Membership now = group.raft().status().membership();
    group
        .raft()
        .changeMembers(
            Membership.of(now.voters()).decidedBy(now.decision() + DECISION_GAP),
            result -> {
              if (result instanceof ChangeResult.Done) {
                confirm(group, then);
              } else {
                then.accept(false);
              }
            });
  }

  private static void confirm(OpenGroup group, Consumer<Boolean> then) {
    group.raft().readIndex(read -> then.accept(read instanceof ReadResult.Ready));
  }

  private static ReplicaReport.Builder withShards(ReplicaReport.Builder report, KvMachine machine) {
    for (int shard = 0; shard < machine.shardBound(); shard++) {
      ShardState state = machine.shard(shard);
      if (state.fence() > 0) {
        report
            .addShardsBuilder()
            .setShard(shard)
            .setState(MoveMessages.toProto(machine.status(shard)).getState())
            .setCounter(state.tally().counter())
            .setFence(state.fence())
            .setEpoch(state.epoch())
            .setMove(state.transit().move())
            .setMoveEpoch(state.transit().epoch())
            .setPeer(state.transit().peer())
            .setForwardGid(state.forward().gid())
            .setForwardEpoch(state.forward().epoch());
      }
    }
    return report.setExpireBefore(machine.expireBefore());
  }
}
