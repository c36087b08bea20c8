package io.flotilla.shardctrler.replacement;

import io.flotilla.base.call.GroupCalls;
import io.flotilla.base.shard.GroupMembers;
import io.flotilla.internal.v1.GroupMembersRequest;
import io.flotilla.internal.v1.GroupMembersResponse;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.shardctrler.state.Replacement;

/** The request for the voters that a group should have during a replacement. Pure. */
final class GroupVoters {
  private GroupVoters() {}

  /**
   * The voters that {@code group} should have. Decision numbers order a replacement after all
   * earlier ones, and its rollback after it. So a delayed request cannot restore an old membership.
   * A rollback has no effect if the new replica already votes, or if the replica of a removal votes
   * no more.
   *
   * @param isTooLate whether the voters are known to have changed, which rules out a rollback
   */
  static GroupMembersRequest request(
      GroupMembers group, Replacement replacement, boolean isTooLate) {
    boolean isBack = replacement.isGivenUp() && !isTooLate;
    int gone = isBack ? replacement.coming() : replacement.leaving();
    return GroupMembersRequest.newBuilder()
        .setGid(group.gid())
        .setIncarnation(group.incarnation())
        .addAllVoters(group.replicas().stream().filter(replica -> replica != gone).toList())
        .setUnless(isBack ? replacement.coming() : 0)
        .setUnlessGone(isBack && replacement.isRemoval() ? replacement.leaving() : 0)
        .setDecision(2 * ReplicaNumber.admission(replacement.coming()) + (isBack ? 1 : 0))
        .build();
  }

  static GroupCalls.Heard<GroupMembersResponse> read(GroupMembersResponse response) {
    return switch (response.getResultCase()) {
      case MEMBERS, UNDER_WAY, VOTES -> GroupCalls.Heard.answer(response);
      case ELSEWHERE, RESULT_NOT_SET -> GroupCalls.Heard.notLeader(response.getElsewhere());
    };
  }
}
