package io.flotilla.shardkv.service.call;

/** Takes a call through all gates again, after it has waited or its command had no effect. */
public interface Admission {
  /**
   * Begins at the first gate.
   *
   * @param mayDelay false if the {@code LogGate} and the {@code WriteThrottle} must let the call
   *     pass this time
   */
  void admit(PendingOperation operation, boolean mayDelay);
}
