package io.flotilla.client;

/** The consistency level of a read. */
public enum ReadLevel {
  /** Reflects every write and read that completed before this read began, on any client. */
  LINEARIZABLE,
  /**
   * Reads from any one replica, so the value may be arbitrarily old. Such reads spread over all
   * replicas and work while a group has no leader. A later read may return an older value.
   */
  STALE
}
