package io.flotilla.bench.drill.report;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.sim.history.OpKind;
import io.flotilla.sim.history.OpStatus;
import io.flotilla.sim.history.Operation;

/**
 * Only the shard, times and status of an operation, because a history has millions.
 *
 * @param returned when the response arrived; {@link #OPEN} if it never did
 */
public record OperationTiming(
    int shard, long call, long returned, OpStatus status, boolean isRead) {
  /** Later than any time of a history. */
  static final long OPEN = Long.MAX_VALUE;

  public static OperationTiming of(Operation operation, int shardCount) {
    return new OperationTiming(
        KeySlot.shard(ByteString.copyFromUtf8(operation.key()), shardCount),
        operation.call(),
        operation.returned().orElse(OPEN),
        operation.status(),
        operation.kind() == OpKind.GET);
  }

  boolean isAcknowledged() {
    return status == OpStatus.OK;
  }

  long middle() {
    return call + (last() - call) / 2;
  }

  /** When it ended, as far as is known. */
  long last() {
    return returned == OPEN ? call : returned;
  }
}
