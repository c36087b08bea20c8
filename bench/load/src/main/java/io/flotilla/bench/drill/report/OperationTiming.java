package io.flotilla.bench.drill.report;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.bench.drill.history.Request;
import io.flotilla.sim.history.OpStatus;
import io.flotilla.sim.history.Operation;

/**
 * Only the shard, times and status of a request, because a drill has millions.
 *
 * @param shard 0 for a transaction, which has several
 * @param due when it should have been sent; earlier than {@code call} if a fixed rate is behind
 * @param returned when the response arrived; {@link #OPEN} if it never did
 */
public record OperationTiming(
    Request.Kind kind, int shard, long due, long call, long returned, OpStatus status) {
  /** Later than any time of a history. */
  static final long OPEN = Long.MAX_VALUE;

  public static OperationTiming of(Operation operation, int shardCount) {
    return of(Request.of(operation, operation.call()), shardCount)
        .ended(operation.status(), operation.returned().orElse(OPEN));
  }

  /** A request that is still waiting. */
  static OperationTiming of(Request request, int shardCount) {
    return new OperationTiming(
        request.kind(),
        request.kind().hasKey()
            ? KeySlot.shard(ByteString.copyFromUtf8(request.key()), shardCount)
            : 0,
        request.dueNanos(),
        request.callNanos(),
        OPEN,
        OpStatus.UNKNOWN);
  }

  OperationTiming ended(OpStatus outcome, long nanos) {
    return new OperationTiming(kind, shard, due, call, nanos, outcome);
  }

  boolean isRead() {
    return kind.isRead();
  }

  boolean isAcknowledged() {
    return status == OpStatus.OK;
  }

  long latency() {
    return returned - due;
  }

  /** When it ended, as far as is known. */
  long last() {
    return returned == OPEN ? call : returned;
  }
}
