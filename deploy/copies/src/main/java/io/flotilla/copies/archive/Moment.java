package io.flotilla.copies.archive;

import java.time.Instant;

/** The time that a restore goes to. */
public record Moment(Instant time) {
  /** The end of the archive. */
  public static final Moment LATEST = new Moment(Instant.MAX);
}
