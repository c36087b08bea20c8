package io.flotilla.client;

/** Hears that a client has gone to another cluster; see {@link FlotillaClient#onClusterChange}. */
@FunctionalInterface
public interface ClusterListener {
  /**
   * Runs as a continuation, so it should not block.
   *
   * @param from the id of the cluster that the client has left
   * @param to the id of the cluster that it uses now
   * @param isSuccessor false if the client had found only a standby, and has gone to a primary
   */
  void changed(String from, String to, boolean isSuccessor);
}
