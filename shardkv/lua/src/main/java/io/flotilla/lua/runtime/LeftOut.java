package io.flotilla.lua.runtime;

/**
 * Ends a run that uses something which Redis has and this interpreter lacks. No script can catch
 * it, because the script would go on in a way that it never takes in Redis.
 */
public final class LeftOut extends RuntimeException {
  public LeftOut(String name) {
    super("'" + name + "' is not supported by this server", null, false, false);
  }
}
