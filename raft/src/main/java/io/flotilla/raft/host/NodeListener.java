package io.flotilla.raft.host;

/** Receives a node's lifecycle events, on its loop. */
public interface NodeListener {
  /** The node has no cluster yet. It waits to be initialized and serves nothing else. */
  void waiting();

  /** Whether a node without a cluster may register with one now. It asks again until it may. */
  default boolean mayRegister() {
    return true;
  }

  /** Recovered; all roles have started. */
  void started();

  /** It cannot start; the reason is one line for the operator. */
  void failed(String reason);

  /** The same with the exception behind the reason, which shows whether a new start may succeed. */
  default void failed(String reason, Exception cause) {
    failed(reason);
  }

  /** Something on the disk is damaged and is being fetched from peers again; one line. */
  void damaged(String what);

  /**
   * The cluster refused this node, for a one-line reason. The node keeps retrying, because the
   * cause may be fixed elsewhere, and reports each refusal.
   */
  default void refused(String reason) {}

  /** A one-line notice for the operator; the node keeps running. */
  default void noticed(String line) {}

  /** This node has started a routine change of the cluster, such as moving a replica. */
  default void decided(String line) {
    noticed(line);
  }

  /** The link to a peer has gone down or is up again; the line names the peer. */
  default void linkChanged(boolean isDown, String line) {
    noticed(line);
  }

  /** The disk has failed: the node acknowledges nothing until it is restarted. */
  void latched(String reason);
}
