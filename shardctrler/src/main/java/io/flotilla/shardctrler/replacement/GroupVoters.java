package io.flotilla.shardctrler.replacement;

import io.flotilla.base.rpc.GroupCalls;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.internal.v1.GroupMembersRequest;
import io.flotilla.internal.v1.GroupMembersResponse;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.shardctrler.state.Replacement;
import java.util.List;

/**
 * The voters that a group should have during a replacement, with the request for them and the
 * meaning of its response. Pure.
 *
 * @param voters the complete set
 * @param unless the request has no effect if this replica already votes; 0 for none
 * @param decision increases with each new membership decision
 */
record GroupVoters(List<Integer> voters, int unless, int decision) {
  /** The response of the group's leader. */
  sealed interface Response {
    /** These voters are committed, and no change is in progress. */
    record Settled(List<Integer> voters) implements Response {}

    /**
     * The change is in progress.
     *
     * @param isLate whether the last attempt failed because the new replica did not catch up
     */
    record UnderWay(boolean isLate) implements Response {}

    /** The new replica already votes, so the replacement cannot be cancelled. */
    record TooLate() implements Response {}
  }

  /**
   * The voters that {@code group} should have. Decision numbers order a replacement after all
   * earlier ones, and its rollback after it. So a delayed request cannot restore an old membership.
   *
   * @param isTooLate whether the new replica is known to vote, which rules out a rollback
   */
  static GroupVoters of(GroupMembers group, Replacement replacement, boolean isTooLate) {
    boolean isBack = replacement.isGivenUp() && !isTooLate;
    int gone = isBack ? replacement.coming() : replacement.leaving();
    return new GroupVoters(
        group.replicas().stream().filter(replica -> replica != gone).toList(),
        isBack ? replacement.coming() : 0,
        2 * ReplicaNumber.admission(replacement.coming()) + (isBack ? 1 : 0));
  }

  GroupMembersRequest request(GroupMembers group) {
    return GroupMembersRequest.newBuilder()
        .setGid(group.gid())
        .setIncarnation(group.incarnation())
        .addAllVoters(voters)
        .setUnless(unless)
        .setDecision(decision)
        .build();
  }

  static GroupCalls.Heard<Response> read(GroupMembersResponse response) {
    return switch (response.getResultCase()) {
      case MEMBERS ->
          GroupCalls.Heard.answer(new Response.Settled(response.getMembers().getVotersList()));
      case UNDER_WAY ->
          GroupCalls.Heard.answer(new Response.UnderWay(response.getUnderWay().getLate()));
      case VOTES -> GroupCalls.Heard.answer(new Response.TooLate());
      case ELSEWHERE -> GroupCalls.Heard.notLeader(response.getElsewhere());
      case RESULT_NOT_SET -> GroupCalls.Heard.notLeader(0);
    };
  }
}
