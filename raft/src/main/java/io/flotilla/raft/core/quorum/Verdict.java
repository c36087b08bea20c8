package io.flotilla.raft.core.quorum;

/** The state of an election. */
public enum Verdict {
  /** The missing answers decide. */
  OPEN,
  /** A quorum has granted. */
  WON,
  /** No quorum can grant any more. */
  LOST
}
