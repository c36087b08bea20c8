package io.flotilla.shardkv.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.internal.v1.GroupMembersRequest;
import io.flotilla.raft.host.VoterChanges;
import io.flotilla.shardkv.group.QueueLoop;
import io.flotilla.shardkv.service.SoloGroup;
import org.junit.jupiter.api.Test;

/** The rollback of a removal reaches a group whose only voter is replica 1 by now. */
final class LateRollbackTest {
  @Test
  void aRemovedVoterIsNotTakenBackBecauseItsNodeMayBeDeletingIt() {
    GroupMembersRequest rollback =
        GroupMembersRequest.newBuilder().addVoters(1).addVoters(2).setUnlessGone(2).build();

    assertThat(new VoterChanges().ask(new SoloGroup(1, new QueueLoop()), rollback).hasVotes())
        .isTrue();
  }
}
