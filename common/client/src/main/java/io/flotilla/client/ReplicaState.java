package io.flotilla.client;

import java.util.List;

/**
 * One replica of a group, as its node says.
 *
 * @param gid which group
 * @param incarnation in which life
 * @param isLeader whether it leads, for all it knows
 * @param term its current term
 * @param lastTerm term of the last entry of its log, committed or not
 * @param lastIndex index of that entry
 * @param applied index of the last entry it has applied
 * @param replica its number in the group: a node that has lost its disk has another one
 * @param voters numbers of those that vote by the last membership in its log; none if it is empty
 * @param outgoing voters too, while the membership changes: then a majority of each is needed
 * @param isDamaged whether it has lost entries, and cannot vote until a leader heals it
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

  /** An intact replica. */
  public ReplicaState(
      int gid,
      long incarnation,
      boolean isLeader,
      long term,
      long lastTerm,
      long lastIndex,
      long applied,
      int replica,
      List<Integer> voters,
      List<Integer> outgoing) {
    this(
        gid,
        incarnation,
        isLeader,
        term,
        lastTerm,
        lastIndex,
        applied,
        replica,
        voters,
        outgoing,
        false);
  }
}
