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
import io.flotilla.shardkv.divergence.ReplicaComparison.Outcome;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.List;
import java.util.Optional;

/** Applies the controller's membership changes to groups led by this node. Owned by the loop. */
final class MembersService {
  private final NodeState nodeState;
  private final ReplicaComparison comparison;
  private final VoterChanges changes = new VoterChanges();

  MembersService(NodeState nodeState, ReplicaComparison comparison) {
    this.comparison = comparison;
    this.nodeState = nodeState;
  }

  void bind(LoopServer server) {
    server.bind(Group.CHANGE_MEMBERS, this::serve);
  }

  /** A change that has begun would end by itself, also if the controller cannot ask again. */
  void abortReplacement(OpenGroup differing) {
    // SAFETY differences-abort-replacements: a wrong copy would replace the right voter
    changes.abortIf(differing.raft(), request -> needsAgreement(differing, request));
  }

  private void serve(GroupMembersRequest request, Reply<GroupMembersResponse> reply) {
    Optional<OpenGroup> group = find(request).filter(OpenGroup::isLedHere);
    // SAFETY voters-are-compared-before-they-leave: the last one with the right data could go
    if (group.filter(each -> needsAgreement(each, request)).isPresent()) {
      OpenGroup led = group.orElseThrow();
      comparison.compare(led, outcome -> reply.answer(changeAfter(outcome, led, request)));
    } else {
      reply.answer(change(request));
    }
  }

  /** Neither a rollback nor the refill of a lost disk gives up data. */
  private static boolean needsAgreement(OpenGroup group, GroupMembersRequest request) {
    List<Integer> now = ReplicaNumber.nodes(group.raft().status().membership().voters());
    return request.getUnless() == 0
        && !request.getDespiteDifference()
        && !ReplicaNumber.nodes(request.getVotersList()).containsAll(now);
  }

  private GroupMembersResponse changeAfter(
      Outcome outcome, OpenGroup group, GroupMembersRequest request) {
    boolean differs = outcome == Outcome.DIFFER || nodeState.isDisputed(group.raft().id());
    if (outcome == Outcome.AGREE && !differs) {
      return change(request);
    }
    GroupMembersResponse.Builder response = GroupMembersResponse.newBuilder();
    response
        .getUnderWayBuilder()
        .setLate(differs)
        .setReplicasDiffer(differs)
        .setAwaitsComparison(!differs);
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
