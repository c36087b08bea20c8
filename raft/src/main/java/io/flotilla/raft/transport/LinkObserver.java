package io.flotilla.raft.transport;

/** Receives events of the links to peers, on the node's loop. */
public interface LinkObserver {
  /** Ignores everything, pings too. */
  LinkObserver NONE = new LinkObserver() {};

  /** See {@link Received#onFrame}. */
  default void onFrame(int from, boolean isOfNewLife) {}

  /** A probe came from node {@code from}. */
  default void onProbe(int from, LinkProbe probe) {}

  /** See {@link Received#onUnreachable}. */
  default void onUnreachable(int node) {}
}
