package io.flotilla.sim;

/**
 * Unwinds the running task of a node that has died.
 *
 * <p>It is an Error, so that handlers of operational failures do not catch it. If code does catch
 * it, the next disk call throws it again.
 */
public final class SimCrash extends Error {
  private static final long serialVersionUID = 1;

  SimCrash(String node) {
    super(node + " is dead", null, false, false);
  }
}
