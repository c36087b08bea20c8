package io.flotilla.raft;

/**
 * The finding that a part of a node is much slower than that of its peers.
 *
 * @param millis the delay of that part when it was found slow
 * @param peersMillis the same of its peers
 */
public record Slowness(Part part, int millis, int peersMillis) {
  /** What can be slow. */
  public enum Part {
    /** The writes of the log. */
    DISK,
    /** The round trips to the peers, which also wait for the node's processor. */
    LINK;

    /** This part of {@code node}, for operators. */
    public String of(int node) {
      return (this == DISK ? "the disk of node " : "the link of node ") + node;
    }
  }
}
