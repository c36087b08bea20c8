package io.flotilla.raft.host;

/** Schedules replicas for the next turn. */
interface Turns {
  /** Adds {@code runner} to the next turn, and schedules that turn if necessary. */
  void wake(GroupRunner<?> runner);
}
