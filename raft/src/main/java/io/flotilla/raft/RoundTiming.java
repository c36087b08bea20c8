package io.flotilla.raft;

/**
 * When one round reached each of its stages, on the loop's clock. A round holds all proposals, or
 * all reads, that a replica takes between two turns. The values fill in as the round proceeds.
 */
public interface RoundTiming {
  /** The time of a stage that was not reached. */
  long NEVER = Long.MAX_VALUE;

  /** When the round was sent to the followers and handed to the log. */
  long startedNanos();

  /** When its entries were durable on this node. Reads write nothing: their start. */
  long durableNanos();

  /** When a quorum had confirmed it. */
  long confirmedNanos();
}
