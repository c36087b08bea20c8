package io.flotilla.copies.mirror;

import io.flotilla.copies.line.JsonLine;

/**
 * Saves the writes that a mirror is about to undo, because the primary lacks them. Called by one
 * thread at a time.
 */
public interface LostWrites {
  /** Begins a list, and drops one that was not finished. */
  void begin();

  /** Adds a write. Those of one key come in their order. */
  void add(JsonLine.Change write);

  /** Makes a list with so many writes durable. The mirror undoes them only afterwards. */
  void finish(long writes);
}
