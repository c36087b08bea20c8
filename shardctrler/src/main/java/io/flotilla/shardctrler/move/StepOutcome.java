package io.flotilla.shardctrler.move;

/** What a group's status of a shard means for a move. */
public enum StepOutcome {
  /** Nothing new. */
  NOTHING,
  /** The target has begun the import. */
  IMPORTING,
  /** The source has begun the export. */
  EXPORTING,
  /** The target holds everything: the move may commit. */
  READY,
  /** This side is done with the move. */
  ACKNOWLEDGED,
  /** The move must be aborted. */
  MUST_ABORT
}
