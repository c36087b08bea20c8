package io.flotilla.shardkv.node;

import io.flotilla.base.call.InternalApi.Group;
import io.flotilla.base.call.LoopServer;
import io.flotilla.internal.v1.GroupMembersRequest;
import io.flotilla.internal.v1.GroupMembersResponse;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.host.VoterChanges;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.Optional;

/** Applies the controller's membership changes to groups led by this node. Owned by the loop. */
final class MembersService {
  private final NodeState nodeState;
  private final VoterChanges changes = new VoterChanges();

  MembersService(NodeState nodeState) {
    this.nodeState = nodeState;
  }

  void bind(LoopServer server) {
    server.answer(Group.CHANGE_MEMBERS, this::serve);
  }

  private GroupMembersResponse serve(GroupMembersRequest request) {
    Optional<OpenGroup> group =
        nodeState.group(new GroupId(request.getGid(), request.getIncarnation()));
    if (group.isPresent() && group.get().isLedHere()) {
      return changes.ask(group.get().raft(), request);
    }
    int leader = group.map(open -> open.raft().status().leader()).orElse(0);
    return GroupMembersResponse.newBuilder().setElsewhere(leader).build();
  }
}
