package io.flotilla.shardkv.service.endpoint;

import io.flotilla.base.rpc.CallerMemory;
import io.flotilla.v1.Outcome;

/** Decides which results are replaced by BUSY when their caller has no memory left. */
final class ReadResults {
  /** Refusing a smaller result would save nothing. */
  private static final int SMALL_BYTES = 256;

  private ReadResults() {}

  /** Whether the outcome carries values that the client can ask for again. */
  static boolean isRefusable(Outcome outcome) {
    return outcome.hasGet() || outcome.hasScan() || outcome.hasLook() || outcome.hasPrepare();
  }

  static boolean fits(Outcome outcome, CallerMemory memory) {
    return !isRefusable(outcome)
        || outcome.getSerializedSize() <= SMALL_BYTES
        || memory.hasRoom(outcome.getSerializedSize());
  }
}
