package io.flotilla.lua.runtime;

/**
 * Ends a run that needs too many steps or too much memory, and a run or a compilation that needs
 * too deep a stack. No script can catch it.
 */
public final class LimitExceeded extends RuntimeException {
  public LimitExceeded(String message) {
    super(message, null, false, false);
  }
}
