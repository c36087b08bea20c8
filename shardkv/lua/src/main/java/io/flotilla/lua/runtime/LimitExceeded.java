package io.flotilla.lua.runtime;

/**
 * Ends a run that needs too many steps, too much memory or too deep a stack. No script can catch
 * it.
 */
public final class LimitExceeded extends RuntimeException {
  LimitExceeded(String message) {
    super(message, null, false, false);
  }
}
