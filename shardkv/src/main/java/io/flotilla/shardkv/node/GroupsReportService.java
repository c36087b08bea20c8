package io.flotilla.shardkv.node;

import com.google.common.collect.ImmutableList;
import io.flotilla.base.rpc.InternalApi.Rebuild;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.rpc.Reply;
import io.flotilla.client.ShardMaps;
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
import io.flotilla.shardkv.rules.ShardState;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;
import java.util.List;

/** Reports this node's map and replicas for the rebuild of a lost controller. Owned by the loop. */
final class GroupsReportService {
  /**
   * A replacement takes two decision numbers, and the next one starts only after the group has
   * committed one of them. So no request of the lost controller is this far ahead.
   */
  private static final int DECISION_GAP = 4;

  private final NodeAccess node;
  private final Operations operations;

  GroupsReportService(NodeAccess node, Operations operations) {
    this.node = node;
    this.operations = operations;
  }

  void bind(LoopServer server) {
    server.bind(Rebuild.GROUPS, this::serve);
  }

  private void serve(GroupsReportRequest request, Reply<GroupsReport> reply) {
    List<OpenGroup> groups = ImmutableList.copyOf(operations.groups());
    Pending pending = new Pending(groups.size(), reply);
    pending.answerIfComplete();
    for (OpenGroup group : groups) {
      if (!group.isLedHere()) {
        pending.add(group, false);
      } else if (request.getSettle()) {
        settle(group, pending);
      } else {
        confirm(group, pending);
      }
    }
  }

  private static void settle(OpenGroup group, Pending pending) {
    Membership now = group.raft().status().membership();
    group
        .raft()
        .changeMembers(
            Membership.of(now.voters()).decidedBy(now.decision() + DECISION_GAP),
            result -> {
              if (result instanceof ChangeResult.Done) {
                confirm(group, pending);
              } else {
                pending.add(group, false);
              }
            });
  }

  private static void confirm(OpenGroup group, Pending pending) {
    group.raft().readIndex(read -> pending.add(group, read instanceof ReadResult.Ready));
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

  /** A report that waits for its groups. */
  private final class Pending {
    private final GroupsReport.Builder report = GroupsReport.newBuilder();
    private final Reply<GroupsReport> reply;
    private int missing;

    Pending(int groups, Reply<GroupsReport> reply) {
      this.missing = groups;
      this.reply = reply;
    }

    void add(OpenGroup group, boolean isConfirmed) {
      ReplicaReports.of(node.host(), group.raft().id())
          .map(replica -> withShards(replica, group.machine()).setConfirmed(isConfirmed))
          .ifPresent(report::addReplicas);
      missing--;
      answerIfComplete();
    }

    void answerIfComplete() {
      if (missing == 0) {
        operations.map().ifPresent(map -> report.setMap(ShardMaps.encode(map).toByteString()));
        reply.answer(report.build());
      }
    }
  }
}
