package io.flotilla.client;

/**
 * What a store's {@code atomically} does inside the function of another transaction. It does not
 * concern {@link TransactionScope#atomically}, nor {@link KeyValueStore#independently}.
 */
public enum Nesting {
  /**
   * It joins that transaction. One of another client cannot, and fails with INVALID_ARGUMENT. This
   * is the default.
   */
  JOIN,

  /** It commits by itself, as {@code independently} does. */
  INDEPENDENT,

  /** It fails with INVALID_ARGUMENT, so that each caller must say which is meant. */
  REFUSE
}
