package io.flotilla.shardkv.node;

import io.flotilla.base.call.InternalApi.Group;
import io.flotilla.base.call.LoopServer;
import io.flotilla.base.call.Reply;
import io.flotilla.internal.v1.GroupMembersRequest;
import io.flotilla.internal.v1.GroupMembersResponse;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.raft.host.VoterChanges;
import io.flotilla.shardkv.divergence.ReplicaComparison;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** Applies the controller's membership changes to groups led by this node. Owned by the loop. */
final class MembersService {
  private final NodeState nodeState;
  private final ReplicaComparison comparison;
  private final VoterChanges changes = new VoterChanges();

  /** The last decision of each group that needed the agreement of its replicas. */
  private final TreeMap<GroupId, Integer> guarded = new TreeMap<>();

  MembersService(NodeState nodeState, ReplicaComparison comparison) {
    this.comparison = comparison;
    this.nodeState = nodeState;
  }

  void bind(LoopServer server) {
    server.bind(Group.CHANGE_MEMBERS, this::serve);
  }

  private void serve(GroupMembersRequest request, Reply<GroupMembersResponse> reply) {
    Optional<OpenGroup> group = find(request).filter(OpenGroup::isLedHere);
    // SAFETY voters-are-compared-before-they-leave: the last one with the right data could go
    if (group.filter(led -> needsAgreement(led, request)).isPresent()) {
      guarded.put(group.orElseThrow().raft().id(), request.getDecision());
      comparison.compare(
          group.orElseThrow(), differs -> reply.answer(differs ? refusal() : change(request)));
    } else {
      reply.answer(change(request));
    }
  }

  /**
   * Neither a rollback nor the refill of a lost disk gives up data. A replacement that begins after
   * an alarm is how an operator settles the difference.
   */
  private boolean needsAgreement(OpenGroup group, GroupMembersRequest request) {
    GroupId id = group.raft().id();
    List<Integer> now = nodesOf(group.raft().status().membership().voters());
    List<Integer> wanted = nodesOf(request.getVotersList());
    if (request.getUnless() != 0 || wanted.containsAll(now)) {
      return false;
    }
    return now.containsAll(wanted)
        || nodeState.diverged(id).isEmpty()
        || guarded.getOrDefault(id, 0) == request.getDecision();
  }

  private static List<Integer> nodesOf(List<Integer> replicas) {
    return replicas.stream().map(ReplicaNumber::node).toList();
  }

  private static GroupMembersResponse refusal() {
    GroupMembersResponse.Builder response = GroupMembersResponse.newBuilder();
    response.getUnderWayBuilder().setLate(true).setReplicasDiffer(true);
    return response.build();
  }

  private Optional<OpenGroup> find(GroupMembersRequest request) {
    return nodeState.group(new GroupId(request.getGid(), request.getIncarnation()));
  }

  private GroupMembersResponse change(GroupMembersRequest request) {
    Optional<OpenGroup> group = find(request);
    if (group.isPresent() && group.get().isLedHere()) {
      return changes.ask(group.get().raft(), request);
    }
    int leader = group.map(open -> open.raft().status().leader()).orElse(0);
    return GroupMembersResponse.newBuilder().setElsewhere(leader).build();
  }
}
