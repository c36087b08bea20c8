package io.flotilla.copies.mirror;

import io.flotilla.client.cut.Cut;

/** Observes a mirror. Called by one thread at a time. */
public interface MirrorListener {
  /** A full copy begins. Until it ends, the standby cannot be promoted. */
  default void copying(boolean isAfterGap) {}

  /** The standby is at {@code cut}, after so many changes or copied keys. */
  default void reached(Cut cut, long changes) {}

  /** Something keeps the standby behind, or may do so. The mirror goes on. */
  default void warn(String problem) {}
}
