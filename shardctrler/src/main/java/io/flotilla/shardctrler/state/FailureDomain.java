package io.flotilla.shardctrler.state;

import java.util.Locale;

/**
 * Where a node runs. Nodes on one host or in one zone may fail together.
 *
 * @param zone empty if the node has none
 */
public record FailureDomain(String zone, String host) {
  /** One shared host outweighs a zone shared with all other replicas. */
  private static final int HOST_WEIGHT = GroupRules.VOTERS_MAX + 1;

  /** The domain of a node; without a configured {@code host}, that of its peer address counts. */
  public static FailureDomain of(String zone, String host, String peer) {
    String name = host.isEmpty() ? peer.substring(0, Math.max(0, peer.lastIndexOf(':'))) : host;
    return new FailureDomain(zone, name.toLowerCase(Locale.ROOT));
  }

  /** The cost of two replicas of a group in these domains; 0 if they fail independently. */
  public int overlap(FailureDomain other) {
    return (host.equals(other.host) ? HOST_WEIGHT : 0)
        + (!zone.isEmpty() && zone.equals(other.zone) ? 1 : 0);
  }

  /** Whether only the node's own machine can reach this host. */
  public boolean isLoopback() {
    return host.startsWith("127.") || host.equals("localhost") || host.equals("[::1]");
  }
}
