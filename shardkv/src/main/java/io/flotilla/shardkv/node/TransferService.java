package io.flotilla.shardkv.node;

import io.flotilla.base.call.InternalApi.Group;
import io.flotilla.base.call.LoopServer;
import io.flotilla.base.call.Reply;
import io.flotilla.internal.v1.GroupTransferRequest;
import io.flotilla.internal.v1.GroupTransferResponse;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.TransferResult;
import io.flotilla.shardkv.service.replica.NodeState;
import io.flotilla.shardkv.service.replica.OpenGroup;
import java.util.Optional;

/** Transfers the leadership of a local group on request. Owned by the loop. */
final class TransferService {
  private final NodeState nodeState;

  TransferService(NodeState nodeState) {
    this.nodeState = nodeState;
  }

  void bind(LoopServer server) {
    server.bind(Group.TRANSFER_LEADER, this::serve);
  }

  private void serve(GroupTransferRequest request, Reply<GroupTransferResponse> reply) {
    GroupId id = new GroupId(request.getGid(), request.getIncarnation());
    Optional<OpenGroup> group = nodeState.group(id);
    if (group.isPresent()) {
      group.get().raft().transferLeader(request.getNode(), result -> answer(result, reply));
    } else {
      answer(new TransferResult.NotLeader(0), reply);
    }
  }

  private static void answer(TransferResult result, Reply<GroupTransferResponse> reply) {
    GroupTransferResponse.Builder response = GroupTransferResponse.newBuilder();
    switch (result) {
      case TransferResult.Done done -> response.setLeader(done.leader());
      case TransferResult.NotLeader refused -> response.setElsewhere(refused.leader());
      case TransferResult.Invalid invalid -> response.setInvalid(invalid.why());
      case TransferResult.Busy busy -> response.setBusy(busy.why());
      case TransferResult.TimedOut _ -> response.setTimedOut(true);
      case TransferResult.Unknown _ -> response.setUnknown(true);
    }
    reply.answer(response.build());
  }
}
