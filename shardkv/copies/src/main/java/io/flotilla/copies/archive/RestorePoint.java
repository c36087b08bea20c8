package io.flotilla.copies.archive;

import java.time.Instant;

/** The time that a restore goes to. */
public record RestorePoint(Instant time) {
  /** The end of the archive. */
  public static final RestorePoint LATEST = new RestorePoint(Instant.MAX);
}
