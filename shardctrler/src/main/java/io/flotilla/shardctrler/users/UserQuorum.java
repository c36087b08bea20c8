package io.flotilla.shardctrler.users;

import io.flotilla.base.call.NodeMessages;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.internal.v1.WitnessList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The registered nodes, a majority of which can confirm the users in place of the controller. The
 * controller reports no right as taken away before a majority has stored that, and any two
 * majorities share a node. Immutable.
 */
public final class UserQuorum {
  /** Nobody can stand in for the controller. */
  public static final UserQuorum NONE = of(List.of());

  private final WitnessList list;
  private final int fingerprint;

  UserQuorum(WitnessList list) {
    this.list = list;
    this.fingerprint = list.getNodesCount() == 0 ? 0 : list.toByteString().hashCode();
  }

  /** These nodes. */
  public static UserQuorum of(Collection<NodeAddress> nodes) {
    return new UserQuorum(
        WitnessList.newBuilder()
            .addAllNodes(nodes.stream().map(NodeMessages::voter).toList())
            .build());
  }

  /** The form for the wire and the disk. */
  public WitnessList list() {
    return list;
  }

  /** Spares the polls the list while it stays the same. */
  public int fingerprint() {
    return fingerprint;
  }

  List<NodeAddress> nodes() {
    return list.getNodesList().stream().map(NodeMessages::node).toList();
  }

  /** Whether more than half of the witnesses are among {@code nodes}. */
  boolean haveMajorityIn(Set<Integer> nodes) {
    long found =
        list.getNodesList().stream().filter(each -> nodes.contains(each.getNode())).count();
    return 2 * found > list.getNodesCount();
  }
}
