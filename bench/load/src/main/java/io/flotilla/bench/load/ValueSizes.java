package io.flotilla.bench.load;

import static com.google.common.base.Preconditions.checkArgument;
import static io.flotilla.base.shard.KeyLimits.VALUE_BYTES_MAX;

import java.util.IntSummaryStatistics;

/**
 * The sizes of a load's values in bytes. Each size from {@code min} to {@code max} is equally
 * likely. A bad range causes an {@link IllegalArgumentException} with one line that says why.
 */
public record ValueSizes(int min, int max) {
  /** By chance, less than one sample in a million is so many standard errors off. */
  private static final double ERRORS_MAX = 5;

  public ValueSizes {
    checkArgument(
        min <= max, "--value-bytes is a reversed range: %s is more than %s bytes", min, max);
    checkArgument(
        0 <= min && max <= VALUE_BYTES_MAX,
        "--value-bytes must be 0 to 1048576 (1 MiB), not %s",
        min < 0 ? min : max);
  }

  /** Values of one size. */
  public static ValueSizes of(int bytes) {
    return new ValueSizes(bytes, bytes);
  }

  /** Whether a sample of one or more sizes can come from this range. */
  boolean explains(IntSummaryStatistics sample) {
    double standardError = (max - min + 1) / Math.sqrt(12.0 * sample.getCount());
    return min <= sample.getMin()
        && sample.getMax() <= max
        && Math.abs(sample.getAverage() - (min + max) / 2.0) <= ERRORS_MAX * standardError;
  }

  /** As the command line spells it. */
  @Override
  public String toString() {
    return min == max ? Integer.toString(min) : min + "-" + max;
  }
}
