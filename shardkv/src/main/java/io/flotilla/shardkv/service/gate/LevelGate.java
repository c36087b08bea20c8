package io.flotilla.shardkv.service.gate;

import io.flotilla.base.FeatureLevel;
import io.flotilla.shardkv.service.message.OperationTable;
import io.flotilla.shardkv.service.message.ReservedCalls;
import io.flotilla.shardkv.service.message.TransactionIntake;
import io.flotilla.v1.Operation;

/** Keeps calls out of the log until every replica can apply them. Pure. */
public final class LevelGate {
  private LevelGate() {}

  /** The lowest {@link FeatureLevel} at which the operation is admitted. */
  public static int levelOf(Operation operation) {
    return switch (OperationTable.familyOf(operation)) {
      case GET, SCAN, RESERVATION -> FeatureLevel.FIRST;
      case WRITE -> OperationTable.writeOf(operation).level();
      case PREPARE, LOOK, DECIDE -> TransactionIntake.levelOf(operation);
      case DELETE_RANGE -> FeatureLevel.RANGE_DELETES;
      case RESERVED_STEP -> ReservedCalls.levelOf(operation.getReservedStep());
      case UNKNOWN -> throw new AssertionError("an unknown operation was admitted");
    };
  }
}
