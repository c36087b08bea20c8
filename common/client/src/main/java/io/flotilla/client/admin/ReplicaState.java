package io.flotilla.client.admin;

import java.util.List;

/**
 * The state of one replica, as reported by its node.
 *
 * @param gid the group
 * @param incarnation the group's incarnation
 * @param isLeader whether it considers itself the leader
 * @param term its current term
 * @param lastTerm term of the last entry of its log, committed or not
 * @param lastIndex index of that entry
 * @param applied index of the last entry it has applied
 * @param replica its replica number, which changes when a node loses its disk
 * @param voters the voters' replica numbers in the last membership of its log; none if the replica
 *     is empty
 * @param outgoing the old voters during joint consensus, when both sets need a majority
 * @param isDamaged whether it has lost entries, and cannot vote until a leader repairs it
 */
public record ReplicaState(
    int gid,
    long incarnation,
    boolean isLeader,
    long term,
    long lastTerm,
    long lastIndex,
    long applied,
    int replica,
    List<Integer> voters,
    List<Integer> outgoing,
    boolean isDamaged) {
  public ReplicaState {
    voters = List.copyOf(voters);
    outgoing = List.copyOf(outgoing);
  }
}
