package io.flotilla.raft.transport;

/** Hears how the links to peers behave, on the node's loop. */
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
