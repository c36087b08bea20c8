package io.flotilla.shardctrler.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.raft.ReplicaNumber;
import io.flotilla.shardctrler.state.Replacement;
import java.util.List;
import org.junit.jupiter.api.Test;

final class GroupVotersTest {
  @Test
  void theRollbackOfARemovalDoesNotBringBackAReplicaThatHasLeft() {
    List<NodeAddress> nodes =
        List.of(new NodeAddress(1, 1, "a:1", "a:2"), new NodeAddress(2, 2, "b:1", "b:2"));
    GroupMembers group = new GroupMembers(1, 1, nodes);
    Replacement undone = new Replacement(7, 1, 2, ReplicaNumber.vacant(1), true, "cancelled");

    assertThat(GroupVoters.request(group, undone, false).getUnlessGone()).isEqualTo(2);
    assertThat(GroupVoters.request(group, undone, true).getVotersList()).containsExactly(1);
  }
}
