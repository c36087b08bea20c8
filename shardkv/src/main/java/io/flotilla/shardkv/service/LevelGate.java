package io.flotilla.shardkv.service;

import io.flotilla.base.FeatureLevel;
import io.flotilla.v1.Operation;

/** Keeps calls out of the log until every replica can apply them. Pure. */
final class LevelGate {
  private LevelGate() {}

  /** The lowest {@link FeatureLevel} at which the operation is admitted. */
  static int levelOf(Operation operation) {
    return operation.getRequestCase().getNumber() <= Operation.SCAN_FIELD_NUMBER
        ? FeatureLevel.FIRST
        : FeatureLevel.THIRD;
  }
}
