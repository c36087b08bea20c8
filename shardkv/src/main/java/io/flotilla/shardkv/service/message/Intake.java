package io.flotilla.shardkv.service.message;

import static io.flotilla.base.shard.KeyLimits.SCAN_ROWS_MAX;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.ExpiryRequests;
import io.flotilla.shardkv.rules.Change;
import io.flotilla.shardkv.rules.KvCommand;
import io.flotilla.shardkv.rules.Limits;
import io.flotilla.shardkv.rules.OpId;
import io.flotilla.v1.CompareAndSetRequest;
import io.flotilla.v1.GetRequest;
import io.flotilla.v1.Operation;
import java.util.Optional;

/** Validates client operations and converts them to commands. Pure. */
public final class Intake {
  private static final long REMAINING_NANOS_MAX = 3_600_000_000_000L;

  private Intake() {}

  /** The deadline for {@code remainingNanos}, which is clamped to between zero and one hour. */
  public static long deadline(long nowNanos, long remainingNanos) {
    return nowNanos + Math.max(0, Math.min(remainingNanos, REMAINING_NANOS_MAX));
  }

  /** Why {@code operation} is invalid; empty if it is valid. */
  public static Optional<String> problemOf(Operation operation, int shardCount) {
    if (operation.getRequestCase() == Operation.RequestCase.REQUEST_NOT_SET) {
      return Optional.of("the operation has no request that this release knows");
    }
    if (operation.getShardCount() != shardCount) {
      return Optional.of(
          "shard_count must be "
              + shardCount
              + ", not "
              + Integer.toUnsignedString(operation.getShardCount()));
    }
    int shard = operation.getShard();
    if (shard < 0 || shard >= shardCount) {
      return Optional.of("there is no shard " + Integer.toUnsignedString(shard));
    }
    if (operation.hasScan()) {
      return scanProblem(operation, shardCount);
    }
    if (TransactionIntake.covers(operation)) {
      return TransactionIntake.problemOf(operation).or(() -> opProblem(operation));
    }
    ByteString key = keyOf(operation);
    if (key.isEmpty() || key.size() > KeyLimits.KEY_BYTES_MAX) {
      return Optional.of(
          "a key has 1 to " + KeyLimits.KEY_BYTES_MAX + " bytes, this one has " + key.size());
    }
    if (KeySlot.shard(key, shardCount) != shard) {
      return Optional.of("the key does not belong to shard " + shard);
    }
    if (valueBytes(operation) > KeyLimits.VALUE_BYTES_MAX) {
      return Optional.of("a value has at most " + KeyLimits.VALUE_BYTES_MAX + " bytes");
    }
    if (operation.getPutIfVersion().getVersion() < 0
        || operation.getDeleteIfVersion().getVersion() < 0) {
      // The wire type is unsigned, but no counter gets that high.
      return Optional.of("a version is at most " + Long.MAX_VALUE);
    }
    if (operation.hasCompareAndSet() && !hasExpectation(operation.getCompareAndSet())) {
      return Optional.of(
          "CompareAndSet needs 'present' with the expected value, or 'absent: true'");
    }
    if (operation.hasGet() && operation.getGet().getLevel() == GetRequest.Level.UNRECOGNIZED) {
      return Optional.of("there is no read level " + operation.getGet().getLevelValue());
    }
    Optional<String> problem = ExpiryRequests.problemOf(operation);
    return problem.isPresent() ? problem : opProblem(operation);
  }

  /** The command for a valid mutation. */
  public static KvCommand.Mutate command(Operation operation) {
    return command(operation, change(operation));
  }

  public static KvCommand.Mutate command(Operation operation, Change change) {
    OpId id =
        operation.hasOp()
            ? new OpId(
                operation.getOp().getSession(),
                operation.getOp().getSeq(),
                operation.getOp().getFirstIncomplete())
            : OpId.NONE;
    return new KvCommand.Mutate(operation.getShard(), id, keyOf(operation), change);
  }

  public static boolean isRead(Operation operation) {
    return switch (operation.getRequestCase()) {
      case GET, SCAN, LOOK -> true;
      case PUT, APPEND, DELETE, COMPARE_AND_SET, PUT_IF_VERSION, DELETE_IF_VERSION, INCREMENT ->
          false;
      case PUT_WITH, TOUCH, LEASE, PREPARE, DECIDE, REQUEST_NOT_SET -> false;
    };
  }

  /** Whether any replica may answer. */
  public static boolean isStale(Operation operation) {
    return operation.getGet().getLevel() == GetRequest.Level.STALE;
  }

  public static ByteString keyOf(Operation operation) {
    return switch (operation.getRequestCase()) {
      case GET -> operation.getGet().getKey();
      case PUT -> operation.getPut().getKey();
      case PUT_WITH -> operation.getPutWith().getKey();
      case TOUCH -> operation.getTouch().getKey();
      case LEASE -> operation.getLease().getKey();
      case APPEND -> operation.getAppend().getKey();
      case DELETE -> operation.getDelete().getKey();
      case DELETE_IF_VERSION -> operation.getDeleteIfVersion().getKey();
      case INCREMENT -> operation.getIncrement().getKey();
      case COMPARE_AND_SET -> operation.getCompareAndSet().getKey();
      case PUT_IF_VERSION -> operation.getPutIfVersion().getKey();
      case SCAN, PREPARE, DECIDE, LOOK, REQUEST_NOT_SET -> ByteString.EMPTY;
    };
  }

  private static boolean hasExpectation(CompareAndSetRequest request) {
    return request.hasPresent() || request.getAbsent();
  }

  private static Optional<String> scanProblem(Operation operation, int shardCount) {
    int limit = operation.getScan().getLimit();
    if (limit < 1 || limit > SCAN_ROWS_MAX) {
      return Optional.of("a scan's limit is 1 to " + SCAN_ROWS_MAX);
    }
    int keyBytes =
        Math.max(
            Math.max(operation.getScan().getPrefix().size(), operation.getScan().getFrom().size()),
            Math.max(operation.getScan().getAfter().size(), operation.getScan().getTo().size()));
    if (keyBytes > KeyLimits.KEY_BYTES_MAX + 1) {
      return Optional.of("a scan's prefix and bounds must not be longer than keys");
    }
    if (operation.getScan().getShardsCount() == 0) {
      return Optional.of("a scan in a Batch must list its shards");
    }
    if (operation.getScan().getShardsCount() > shardCount) {
      return Optional.of("the scan lists more shards than exist");
    }
    boolean isInRange =
        operation.getScan().getShardsList().stream()
            .allMatch(shard -> shard >= 0 && shard < shardCount);
    return isInRange ? Optional.empty() : Optional.of("a shard of the scan is out of range");
  }

  private static Optional<String> opProblem(Operation operation) {
    if (!operation.hasOp()) {
      return Optional.empty();
    }
    boolean isSound =
        operation.getOp().getSession() > 0
            && operation.getOp().getSeq() > 0
            && operation.getOp().getFirstIncomplete() > 0
            && operation.getOp().getSeq() - operation.getOp().getFirstIncomplete()
                < Limits.OUTSTANDING_MAX;
    return isSound ? Optional.empty() : Optional.of("the operation id is out of range");
  }

  private static int valueBytes(Operation operation) {
    return switch (operation.getRequestCase()) {
      case PUT -> operation.getPut().getValue().size();
      case PUT_WITH -> operation.getPutWith().getValue().size();
      case APPEND -> operation.getAppend().getValue().size();
      case COMPARE_AND_SET ->
          Math.max(
              operation.getCompareAndSet().getValue().size(),
              operation.getCompareAndSet().getPresent().size());
      case PUT_IF_VERSION -> operation.getPutIfVersion().getValue().size();
      case GET, DELETE, DELETE_IF_VERSION, INCREMENT, TOUCH, LEASE -> 0;
      // Their values are checked with the rest of their transaction.
      case PREPARE, DECIDE -> 0;
      case SCAN, LOOK, REQUEST_NOT_SET -> 0;
    };
  }

  private static Change change(Operation operation) {
    return switch (operation.getRequestCase()) {
      case PUT -> new Change.Put(operation.getPut().getValue());
      case APPEND -> new Change.Append(operation.getAppend().getValue());
      case DELETE -> new Change.Delete();
      case DELETE_IF_VERSION ->
          new Change.DeleteIfVersion(operation.getDeleteIfVersion().getVersion());
      case INCREMENT -> new Change.Increment(operation.getIncrement().getDelta());
      case COMPARE_AND_SET -> compareAndSet(operation.getCompareAndSet());
      case PUT_IF_VERSION ->
          new Change.PutIfVersion(
              operation.getPutIfVersion().getVersion(), operation.getPutIfVersion().getValue());
      case GET, SCAN, PUT_WITH, TOUCH, LEASE, PREPARE, DECIDE, LOOK, REQUEST_NOT_SET ->
          throw new AssertionError("no change: " + operation.getRequestCase());
    };
  }

  private static Change compareAndSet(CompareAndSetRequest request) {
    Optional<ByteString> expected =
        request.getExpectedCase() == CompareAndSetRequest.ExpectedCase.PRESENT
            ? Optional.of(request.getPresent())
            : Optional.empty();
    return new Change.CompareAndSet(expected, request.getValue());
  }
}
