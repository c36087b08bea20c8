package io.flotilla.copies.mirror;

import io.flotilla.copies.line.LostLine;

/**
 * Saves the writes that a mirror is about to undo, because the primary lacks them. Called by one
 * thread at a time.
 */
public interface LostWriteSink {
  /** Names the operator's permission. The clusters remember it, so that it is used only once. */
  String name();

  /** Begins a list, and drops one that was not finished. */
  void begin(LostLine.Header header);

  /** Adds a write. Those of one key come in their order. */
  void add(LostLine.Write write);

  /** Makes a list with so many writes durable. The mirror undoes them only afterwards. */
  void finish(long writes);
}
