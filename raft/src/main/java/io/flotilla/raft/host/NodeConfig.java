package io.flotilla.raft.host;

import io.flotilla.base.FeatureLevel;
import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.wal.WalConfig;
import java.util.List;

/**
 * What a node is told about itself before it starts.
 *
 * @param node its id, at least 1
 * @param clientAddress where others reach its client port
 * @param peerAddress where others reach its peer port
 * @param zone where it stands, so that not all replicas of a group stand there; may be empty
 * @param controllers client addresses of the nodes that hold the controller
 * @param isController whether this node is one of them
 * @param holdsData whether groups of shards may have replicas here
 * @param raft how its groups behave
 * @param wal how its log is laid out
 * @param featureLevel the highest {@link FeatureLevel} it announces and understands; a simulated
 *     node of an older release has a lower one
 * @param clusterName of the only cluster that it joins; empty if any will do
 */
public record NodeConfig(
    int node,
    String clientAddress,
    String peerAddress,
    String zone,
    List<String> controllers,
    boolean isController,
    boolean holdsData,
    RaftConfig raft,
    WalConfig wal,
    int featureLevel,
    String clusterName) {
  public NodeConfig {
    controllers = List.copyOf(controllers);
  }

  /** A node of this release. */
  public NodeConfig(
      int node,
      String clientAddress,
      String peerAddress,
      String zone,
      List<String> controllers,
      boolean isController,
      boolean holdsData,
      RaftConfig raft,
      WalConfig wal) {
    this(
        node,
        clientAddress,
        peerAddress,
        zone,
        controllers,
        isController,
        holdsData,
        raft,
        wal,
        FeatureLevel.LATEST,
        "");
  }

  /** A node with data, of which it does not matter where it stands. */
  public NodeConfig(
      int node,
      String clientAddress,
      String peerAddress,
      List<String> controllers,
      boolean isController,
      RaftConfig raft,
      WalConfig wal) {
    this(node, clientAddress, peerAddress, "", controllers, isController, true, raft, wal);
  }

  /** The same node with a release that understands levels up to {@code level}. */
  public NodeConfig withFeatureLevel(int level) {
    return new NodeConfig(
        node,
        clientAddress,
        peerAddress,
        zone,
        controllers,
        isController,
        holdsData,
        raft,
        wal,
        level,
        clusterName);
  }

  /** The same node, configured for the cluster {@code name}. */
  public NodeConfig withClusterName(String name) {
    return new NodeConfig(
        node,
        clientAddress,
        peerAddress,
        zone,
        controllers,
        isController,
        holdsData,
        raft,
        wal,
        featureLevel,
        name);
  }
}
