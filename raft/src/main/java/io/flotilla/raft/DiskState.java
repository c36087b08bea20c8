package io.flotilla.raft;

/** How full the disk of a node is, from best to worst. */
public enum DiskState {
  /** The node is below its quota. */
  ROOM,
  /** The log still takes entries, but what is left is needed to free space. */
  ABOVE_QUOTA,
  /** The log cannot grow. */
  FULL,
  /**
   * Refusing writes has not kept this disk from filling, so other files take its space. Its groups
   * go on without it where they can. The state ends when the node is below its quota.
   */
  GIVEN_UP;

  /** Whether the node can store a vote and entries. */
  public boolean canWrite() {
    return this == ROOM || this == ABOVE_QUOTA;
  }
}
