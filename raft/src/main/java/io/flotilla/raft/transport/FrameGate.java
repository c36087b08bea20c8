package io.flotilla.raft.transport;

/** Stamps outgoing frames and checks incoming ones. Called on the node's loop. */
public interface FrameGate {
  /** Stamps nothing and admits everything. */
  FrameGate OPEN = new FrameGate() {};

  /** The stamps of a frame that leaves now for the data directory {@code store}. */
  default Stamps stampsFor(long store) {
    return Stamps.NONE;
  }

  /** Whether a known peer's frame may be delivered to the replicas. */
  default boolean admits(Frame frame) {
    return true;
  }

  /** The connection to {@code node} has broken, or none can be made. */
  default void unreachable(int node) {}
}
