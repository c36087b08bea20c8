package io.flotilla.shardkv.node;

import io.flotilla.base.rpc.InternalApi.Group;
import io.flotilla.base.rpc.LoopServer;
import io.flotilla.base.rpc.Reply;
import io.flotilla.internal.v1.GroupMembersRequest;
import io.flotilla.internal.v1.GroupMembersResponse;
import io.flotilla.internal.v1.GroupMembersResponse.Members;
import io.flotilla.internal.v1.GroupMembersResponse.UnderWay;
import io.flotilla.raft.ChangeResult;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.GroupStatus;
import io.flotilla.raft.Membership;
import io.flotilla.shardkv.service.OpenGroup;
import io.flotilla.shardkv.service.Operations;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Applies the controller's membership changes to groups led by this node. A new replica may need
 * minutes to catch up, so every request gets an immediate response. Owned by the loop.
 */
final class MembersService {
  private final Operations operations;

  /** Decisions abandoned because the new replica was too slow, and not yet reported. */
  private final TreeMap<GroupId, Integer> late = new TreeMap<>();

  MembersService(Operations operations) {
    this.operations = operations;
  }

  void bind(LoopServer server) {
    server.bind(Group.CHANGE_MEMBERS, this::serve);
  }

  private void serve(GroupMembersRequest request, Reply<GroupMembersResponse> reply) {
    GroupId id = new GroupId(request.getGid(), request.getIncarnation());
    Optional<OpenGroup> group = operations.group(id);
    Optional<GroupStatus> status = group.map(open -> open.raft().status());
    if (group.isEmpty() || !status.get().isLeader()) {
      reply.answer(elsewhere(status.map(GroupStatus::leader).orElse(0)));
    } else if (status.get().membership().isVoter(request.getUnless())) {
      reply.answer(GroupMembersResponse.newBuilder().setVotes(true).build());
    } else if (late.remove(id, request.getDecision())) {
      // The controller may change its plan now; its next request starts the change.
      reply.answer(underWay(true));
    } else {
      Question question = new Question(id, request.getDecision(), reply);
      Membership wanted = Membership.of(request.getVotersList()).decidedBy(request.getDecision());
      group.get().raft().changeMembers(wanted, question::ended);
      question.answer(underWay(false));
    }
  }

  private static GroupMembersResponse underWay(boolean isLate) {
    return GroupMembersResponse.newBuilder()
        .setUnderWay(UnderWay.newBuilder().setLate(isLate))
        .build();
  }

  private static GroupMembersResponse elsewhere(int leader) {
    return GroupMembersResponse.newBuilder().setElsewhere(leader).build();
  }

  /** A change request, answered at most once. */
  private final class Question {
    private final GroupId id;
    private final int decision;
    private final Reply<GroupMembersResponse> reply;
    private boolean isAnswered;

    Question(GroupId id, int decision, Reply<GroupMembersResponse> reply) {
      this.id = id;
      this.decision = decision;
      this.reply = reply;
    }

    void ended(ChangeResult result) {
      if (result instanceof ChangeResult.Done done) {
        Members members = Members.newBuilder().addAllVoters(done.membership().voters()).build();
        answer(GroupMembersResponse.newBuilder().setMembers(members).build());
      } else if (result instanceof ChangeResult.NotLeader refused) {
        answer(elsewhere(refused.leader()));
      } else if (result instanceof ChangeResult.NotCaughtUp) {
        late.put(id, decision);
      }
    }

    void answer(GroupMembersResponse response) {
      if (!isAnswered) {
        isAnswered = true;
        reply.answer(response);
      }
    }
  }
}
