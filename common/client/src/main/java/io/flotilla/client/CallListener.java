package io.flotilla.client;

/**
 * Observes the calls of a client; see {@link FlotillaClient#withListener}. It must be thread-safe.
 * If it throws, the client logs that once, and the call goes on.
 */
@FunctionalInterface
public interface CallListener {
  /**
   * Runs on the caller's thread before a call is made, so it can read that thread's context.
   *
   * @param call as in {@link CallReport#call}
   * @return the listener for the rest of this one call
   */
  default CallListener started(String call) {
    return this;
  }

  /**
   * The id under which the servers' slow logs list the call; empty for none. The client asks the
   * result of {@link #started} on the same thread, and sends at most 64 characters.
   */
  default String traceId() {
    return "";
  }

  /** Runs as the call's first continuation, so it should not block. */
  void ended(CallReport report);
}
