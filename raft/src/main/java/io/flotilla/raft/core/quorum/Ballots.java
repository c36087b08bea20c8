package io.flotilla.raft.core.quorum;

/** The voters' replies in one election. */
public interface Ballots {
  /** The reply of {@code node}. */
  Ballot of(int node);

  /** One voter's answer. */
  enum Ballot {
    MISSING,
    GRANTED,
    REFUSED
  }
}
