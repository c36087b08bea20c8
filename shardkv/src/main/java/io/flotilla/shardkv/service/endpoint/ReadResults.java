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
    return switch (outcome.getResultCase()) {
      case GET, SCAN, LOOK, PREPARE, PROVISIONAL -> true;
      default -> false;
    };
  }

  static boolean fits(Outcome outcome, CallerMemory memory) {
    return !isRefusable(outcome)
        || outcome.getSerializedSize() <= SMALL_BYTES
        || memory.hasRoom(outcome.getSerializedSize());
  }
}
