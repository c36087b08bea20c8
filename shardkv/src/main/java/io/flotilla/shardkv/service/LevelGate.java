package io.flotilla.shardkv.service;

import io.flotilla.base.FeatureLevel;
import io.flotilla.v1.Operation;

/** Keeps calls out of the log until every replica can apply them. Pure. */
final class LevelGate {
  private LevelGate() {}

  /**
   * The lowest {@link FeatureLevel} at which the operation is admitted. The switch has no default,
   * so a new operation does not compile until it names its level.
   */
  static int levelOf(Operation operation) {
    return switch (operation.getRequestCase()) {
      case GET, PUT, APPEND, DELETE, COMPARE_AND_SET, PUT_IF_VERSION, SCAN -> FeatureLevel.FIRST;
      case DELETE_IF_VERSION, INCREMENT, PUT_WITH, TOUCH, LEASE, PREPARE, LOOK ->
          FeatureLevel.THIRD;
      case DECIDE ->
          operation.getDecide().getPart().hasOp() ? FeatureLevel.FOURTH : FeatureLevel.THIRD;
      case REQUEST_NOT_SET -> throw new AssertionError("an unknown operation was admitted");
    };
  }
}
