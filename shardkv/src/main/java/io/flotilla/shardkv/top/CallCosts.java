package io.flotilla.shardkv.top;

import io.flotilla.shardkv.service.message.OperationTable;
import io.flotilla.shardkv.service.message.TransactionIntake;
import io.flotilla.v1.DecideResponse;
import io.flotilla.v1.KeyEvent;
import io.flotilla.v1.Operation;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.ScanResponse;
import io.flotilla.v1.TransactRequest;

/**
 * Estimates the processor time of a call, in microseconds. A clock would cost more than these sums,
 * and would not be deterministic. Only the ratios matter, and they follow measured ones: on three
 * replicas, a put costs about five gets, and a transaction of two keys 1.4 puts. Pure.
 */
final class CallCosts {
  /** A node parses a call, looks up a row or proposes an entry, and answers. */
  private static final int CALL = 10;

  /** The Redis port reads and answers a command. The calls that it makes count too. */
  static final int REDIS_COMMAND = 20;

  private static final int ENTRY = 8;
  private static final int WRITTEN_ROW = 7;
  private static final int READ_ROW = 1;
  private static final int SENT_BYTES_A_MICRO = 512;
  private static final int WRITTEN_BYTES_A_MICRO = 128;

  private CallCosts() {}

  /** The cost for the node that serves the call. */
  static long ofServing(Operation request, Outcome outcome) {
    return CALL
        + switch (OperationTable.familyOf(request)) {
          case GET -> outcome.getGet().getValue().size() / SENT_BYTES_A_MICRO;
          case SCAN -> ofRead(readsOf(outcome.getScan()), outcome);
          case LOOK -> ofRead(readsOf(TransactionIntake.request(request)), outcome);
          case WRITE, PREPARE, DECIDE, RANGES, DELETE_RANGE, RESERVED_STEP, RESERVATION, UNKNOWN ->
              request.getSerializedSize() / SENT_BYTES_A_MICRO;
        };
  }

  /** The cost for a node that only passes the call on. */
  static int ofReceiving(Operation request) {
    return CALL + request.getSerializedSize() / SENT_BYTES_A_MICRO;
  }

  /** The cost of one of so many changes in a response to a watch. */
  static int ofChange(KeyEvent change, int changes) {
    return CALL / changes + READ_ROW + change.getValue().size() / SENT_BYTES_A_MICRO;
  }

  /** The cost for each replica, which logs and applies the call. */
  static long ofApplying(Operation request, Outcome outcome) {
    return switch (OperationTable.familyOf(request)) {
      case GET, SCAN, LOOK, RANGES, RESERVATION, UNKNOWN -> 0;
      case WRITE -> ofEntry(CallUses.hasLost(request, outcome) ? 0 : 1, request);
      case DECIDE -> ofPart(writesOf(request.getDecide().getPart(), outcome.getDecide()), request);
      // It locks the keys of either branch, and a second entry resolves the locks.
      case PREPARE -> 2 * ofPart(writesOf(request.getPrepare().getPart()), request);
      case DELETE_RANGE -> ofEntry(outcome.getDeleteRange().getDeleted(), request);
      case RESERVED_STEP -> ofEntry(request.getReservedStep().getWrite().getRowsCount(), request);
    };
  }

  private static long ofRead(int rows, Outcome outcome) {
    return (long) rows * READ_ROW + outcome.getSerializedSize() / SENT_BYTES_A_MICRO;
  }

  private static long ofEntry(long rows, Operation request) {
    return ENTRY + rows * WRITTEN_ROW + request.getSerializedSize() / WRITTEN_BYTES_A_MICRO;
  }

  private static long ofPart(int writes, Operation request) {
    return ofEntry(writes, request) + (long) readsOf(TransactionIntake.request(request)) * READ_ROW;
  }

  private static int writesOf(TransactRequest part) {
    return Math.max(part.getThenCount(), part.getOtherwiseCount());
  }

  private static int writesOf(TransactRequest part, DecideResponse decided) {
    return switch (decided.getOutcome()) {
      case TOOK_THEN -> part.getThenCount();
      case TOOK_OTHERWISE -> part.getOtherwiseCount();
      case ABORTED, UNRECOGNIZED -> 0;
    };
  }

  /**
   * A count that has read keys returns the last one. Without a row, it has only added up totals.
   */
  private static int readsOf(ScanResponse page) {
    return page.getRowsCount() == 0 ? 0 : page.getRowsCount() + page.getSkipped();
  }

  private static int readsOf(TransactRequest part) {
    return part.getComparesCount() + part.getReadsCount();
  }
}
