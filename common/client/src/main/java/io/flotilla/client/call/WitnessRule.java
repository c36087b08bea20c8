package io.flotilla.client.call;

import io.flotilla.v1.ProvisionalOutcome.Leader;
import io.flotilla.v1.WitnessAnswer.Follower;
import java.util.List;

/**
 * Whether witnesses prove that a leader had not been replaced when a read began. Pure.
 *
 * <p>The leader of a later term needs the votes of a quorum, which shares a replica with every
 * other quorum. A replica's term never falls. So if a whole quorum was still in the leader's term
 * after the read began, no later term had a leader by then, and the read misses no acknowledged
 * write.
 */
final class WitnessRule {
  private WitnessRule() {}

  static boolean confirms(Leader leader, List<Follower> witnesses) {
    boolean hasOldQuorum =
        leader.getOutgoingCount() == 0 || isMajority(leader.getOutgoingList(), leader, witnesses);
    // SAFETY witnesses-are-a-joint-quorum: either side may elect a leader with the other's minority
    return isMajority(leader.getVotersList(), leader, witnesses) && hasOldQuorum;
  }

  /** Whether {@code witness} counts for the leader at all. */
  static boolean supports(Follower witness, Leader leader) {
    return follows(witness, leader)
        && (leader.getVotersList().contains(witness.getReplica())
            || leader.getOutgoingList().contains(witness.getReplica()));
  }

  private static boolean isMajority(List<Integer> voters, Leader leader, List<Follower> witnesses) {
    int present = 0;
    for (int voter : voters) {
      // Only voters count, because an election needs no learner and no removed replica.
      present += voter == leader.getReplica() || isWitness(voter, leader, witnesses) ? 1 : 0;
    }
    return 2 * present > voters.size();
  }

  private static boolean isWitness(int replica, Leader leader, List<Follower> witnesses) {
    for (Follower witness : witnesses) {
      if (witness.getReplica() == replica && follows(witness, leader)) {
        return true;
      }
    }
    return false;
  }

  private static boolean follows(Follower witness, Leader leader) {
    // SAFETY witnesses-are-in-the-term: a follower of a later term knows another leader
    return witness.getTerm() == leader.getTerm()
        && witness.getIncarnation() == leader.getIncarnation();
  }
}
