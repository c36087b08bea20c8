package io.flotilla.client.blocking;

import java.util.Optional;

/**
 * An index that a {@link Table} has stored.
 *
 * @param name the name of its {@link Index}
 * @param isUnique whether it refuses a second row with the same tuple
 * @param state whether queries can use it
 * @param rowsDone the rows that its unfinished build has passed, or 0
 */
public record IndexStatus(String name, boolean isUnique, State state, long rowsDone) {
  /** Writers keep an index in every state, and queries use only one that is ready. */
  public enum State {
    /** It is complete. */
    READY,
    /** A build is running, or has stopped. {@link Table#build} resumes it. */
    BUILDING,
    /** A build has met rows that can get no entry, or none has begun since it became unready. */
    NEEDS_REPAIR
  }

  static IndexStatus of(TableDefinition.Stored index, Optional<BuildProgress> progress) {
    boolean isBuilding = progress.isPresent() && !progress.get().hasFailed();
    State unready = isBuilding ? State.BUILDING : State.NEEDS_REPAIR;
    return new IndexStatus(
        index.name(),
        index.isUnique(),
        index.isReady() ? State.READY : unready,
        progress.map(BuildProgress::rows).orElse(0L));
  }
}
