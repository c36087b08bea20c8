package io.flotilla.shardkv.service;

/** Takes a call through all gates again, after it has waited or its command had no effect. */
interface Admission {
  /**
   * Begins at the first gate.
   *
   * @param mayDelay false if the {@link LogGate} and the {@link WriteBrake} must let the call pass
   *     this time
   */
  void admit(PendingOperation operation, boolean mayDelay);
}
