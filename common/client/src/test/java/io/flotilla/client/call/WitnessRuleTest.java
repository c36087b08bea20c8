package io.flotilla.client.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.v1.ProvisionalOutcome.Leader;
import io.flotilla.v1.WitnessAnswer.Follower;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Replica 1 leads term 7 of incarnation 2. */
final class WitnessRuleTest {
  private static final List<Integer> THREE = List.of(1, 2, 3);
  private static final List<Integer> FIVE = List.of(1, 2, 3, 4, 5);

  @Test
  void theLeaderAndItsWitnessesMustBeAMajority() {
    assertThat(confirms(List.of(1), List.of())).isTrue();
    assertThat(confirms(THREE, List.of())).isFalse();
    assertThat(confirms(THREE, List.of(), 3)).isTrue();
    assertThat(confirms(List.of(1, 2, 3, 4), List.of(), 3)).isFalse();
    assertThat(confirms(FIVE, List.of(), 3)).isFalse();
    assertThat(confirms(FIVE, List.of(), 3, 5)).isTrue();
  }

  @Test
  void eachVoterCountsOnceAndNoOtherReplicaCounts() {
    assertThat(confirms(FIVE, List.of(), 3, 3)).isFalse();
    assertThat(confirms(THREE, List.of(), 1)).isFalse();
    assertThat(confirms(THREE, List.of(), 4)).isFalse();
    assertThat(confirms(List.of(2, 3), List.of(), 2)).as("a leader that is removed").isFalse();
  }

  @Test
  void aChangeOfMembersNeedsBothMajorities() {
    assertThat(confirms(List.of(1, 2, 4), THREE, 4)).isFalse();
    assertThat(confirms(List.of(1, 2, 4), THREE, 3)).isFalse();
    assertThat(confirms(List.of(1, 2, 4), THREE, 2)).isTrue();
    assertThat(confirms(List.of(1, 2, 4), THREE, 3, 4)).isTrue();
  }

  @Test
  void aFollowerOfAnotherTermOrIncarnationDoesNotCount() {
    Leader leader = leader(THREE, List.of());

    assertThat(WitnessRule.confirms(leader, List.of(follower(2).setTerm(8).build()))).isFalse();
    assertThat(WitnessRule.confirms(leader, List.of(follower(2).setIncarnation(1).build())))
        .isFalse();
  }

  private static boolean confirms(List<Integer> voters, List<Integer> outgoing, int... witnesses) {
    return WitnessRule.confirms(
        leader(voters, outgoing),
        IntStream.of(witnesses).mapToObj(replica -> follower(replica).build()).toList());
  }

  private static Leader leader(List<Integer> voters, List<Integer> outgoing) {
    return Leader.newBuilder()
        .setIncarnation(2)
        .setTerm(7)
        .setReplica(1)
        .addAllVoters(voters)
        .addAllOutgoing(outgoing)
        .build();
  }

  private static Follower.Builder follower(int replica) {
    return Follower.newBuilder().setIncarnation(2).setTerm(7).setReplica(replica);
  }
}
