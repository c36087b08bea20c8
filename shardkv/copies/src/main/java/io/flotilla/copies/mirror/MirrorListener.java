package io.flotilla.copies.mirror;

import io.flotilla.client.cut.Cut;

/** Observes a mirror, a switch-over or a promotion. Called by one thread at a time. */
public interface MirrorListener {
  /** All keys are read, for the first copy or to find those that differ after a gap. */
  default void copying(boolean isAfterGap) {}

  /** The standby is at {@code cut}, after so many changes or copied keys. */
  default void reached(Cut cut, long changes) {}

  /** The mirror is behind, and applies the changes up to this cut together with later ones. */
  default void skipped(Cut cut) {}

  /** A cluster has got another role, or the mirror another direction. */
  default void tell(String news) {}

  /** The next step may lose writes, and the statement says which. */
  default void losing(String statement) {
    warn(statement);
  }

  /** The standby is low on space, and the mirror keeps what it has staged. */
  default void waitsForSpace(String problem) {
    warn(problem);
  }

  /** Something needs the operator's attention. The work goes on. */
  default void warn(String problem) {}
}
