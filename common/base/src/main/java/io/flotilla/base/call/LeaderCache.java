package io.flotilla.base.call;

import io.flotilla.base.shard.GroupMembers;
import io.flotilla.base.shard.NodeAddress;
import java.util.Set;
import java.util.TreeMap;

/**
 * Chooses which member of another group to call: the last known leader, or after a failure the next
 * member, so that a dead one is not retried forever. Owned by the loop.
 */
public final class LeaderCache {
  private final TreeMap<Integer, Integer> turns = new TreeMap<>();

  /** The member to ask; the group has at least one. */
  public NodeAddress guess(GroupMembers group) {
    int turn = turns.getOrDefault(group.gid(), 0);
    return group.nodes().get(Math.floorMod(turn, group.nodes().size()));
  }

  /** Records {@code leader} as the group's leader. Ignores a node that is not a member. */
  public void led(GroupMembers group, int leader) {
    int place = group.placeOf(leader);
    if (place >= 0) {
      turns.put(group.gid(), place);
    }
  }

  /**
   * Moves on to the next member if {@code asked} is still the current one. Calls to a dead leader
   * time out one by one, and the late failures must not move the choice away from the new leader.
   */
  public void failed(GroupMembers group, int asked) {
    if (guess(group).node() == asked) {
      turns.merge(group.gid(), 1, Integer::sum);
    }
  }

  /** Forgets all other groups. */
  public void keepOnly(Set<Integer> gids) {
    turns.keySet().retainAll(gids);
  }
}
