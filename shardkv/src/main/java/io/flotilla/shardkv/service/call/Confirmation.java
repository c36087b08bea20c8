package io.flotilla.shardkv.service.call;

/** What shows that the leader of a linearizable read has not been replaced. */
public enum Confirmation {
  /** A round of heartbeats. */
  ROUND,
  /** The followers that the caller asks. */
  WITNESS,
  LEASE
}
