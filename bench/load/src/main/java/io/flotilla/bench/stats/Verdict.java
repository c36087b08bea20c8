package io.flotilla.bench.stats;

import java.math.BigDecimal;
import java.util.Collection;
import java.util.Collections;

/** The answer to "did it get slower by more than the threshold?", from the best to the worst. */
public enum Verdict {
  NOT_SLOWER,
  CANNOT_TELL,
  SLOWER;

  public static final double PERCENT_DEFAULT = 10;

  /**
   * Answers only if the whole interval lies on one side of the threshold.
   *
   * @param speed the new speed divided by the old one
   * @param percent how much of the old speed may be lost
   */
  public static Verdict of(Ratio speed, double percent) {
    double least = 1 - percent / 100;
    if (speed.high() < least) {
      return SLOWER;
    }
    return speed.low() >= least ? NOT_SLOWER : CANNOT_TELL;
  }

  /** The worst of several verdicts. A comparison of nothing cannot tell. */
  public static Verdict ofAll(Collection<Verdict> verdicts) {
    return verdicts.isEmpty() ? CANNOT_TELL : Collections.max(verdicts);
  }

  public int exitCode() {
    return switch (this) {
      case NOT_SLOWER -> 0;
      case CANNOT_TELL -> 5;
      case SLOWER -> 1;
    };
  }

  public String words(double percent) {
    String threshold = BigDecimal.valueOf(percent).stripTrailingZeros().toPlainString() + " %";
    return switch (this) {
      case NOT_SLOWER -> "not more than " + threshold + " slower";
      case CANNOT_TELL -> "cannot tell";
      case SLOWER -> "more than " + threshold + " slower";
    };
  }
}
