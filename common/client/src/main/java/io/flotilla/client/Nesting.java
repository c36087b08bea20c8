package io.flotilla.client;

/**
 * What happens to a call on a store that is made inside the function of a transaction. It does not
 * concern the calls of that transaction's own {@code tx}, nor {@link KeyValueStore#independently}.
 */
public enum Nesting {
  /**
   * An {@code atomically} of the same client joins the transaction. Other reads and writes are no
   * part of it. Each place that does one of these gets a warning in the log. This is the default.
   */
  JOIN,

  /**
   * An {@code atomically} commits by itself, as {@code independently} does. Other calls are warned
   * of.
   */
  INDEPENDENT,

  /** All these calls fail with INVALID_ARGUMENT. It suits tests. */
  REFUSE
}
