package io.flotilla.bench.measure;

import io.flotilla.bench.load.LoadConfig;
import io.flotilla.bench.load.Workload;

/**
 * What a client calls.
 *
 * @param rate 0 for a closed loop, in which each answer starts the next call. Otherwise so many
 *     calls start in a second, answered or not, and failed calls are only counted.
 */
record Load(Workload workload, int outstanding, int keys, int valueBytes, double rate) {
  static final int KEYS = 10_000;
  static final Load PUT_ONE = of(Workload.PUT, 1);
  static final Load GET_ONE = of(Workload.GET, 1);
  static final Load PUT_MANY = of(Workload.PUT, 256);
  static final Load GET_MANY = of(Workload.GET, 256);

  static final Load TRANSFERS = of(Workload.TRANSFER, 64).over(1_000, 0);

  /** A writer that does not slow down when the cluster does. */
  static final Load PUT_PACED =
      new Load(Workload.PUT, 8_192, KEYS, LoadConfig.VALUE_BYTES_DEFAULT, 10_000);

  static Load of(Workload workload, int outstanding) {
    return new Load(workload, outstanding, KEYS, LoadConfig.VALUE_BYTES_DEFAULT, 0);
  }

  Load over(int otherKeys) {
    return over(otherKeys, valueBytes);
  }

  Load over(int otherKeys, int otherValueBytes) {
    return new Load(workload, outstanding, otherKeys, otherValueBytes, rate);
  }

  @Override
  public String toString() {
    return Text.line("%s, %,d in flight", workload.word(), outstanding);
  }
}
