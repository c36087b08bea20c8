package io.flotilla.bench.simulation.workload;

import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/**
 * The unique values of one writer. Most are a few bytes. Some are longer, so that logs grow and a
 * shard needs several pieces. A few are so long that the rows exceed the memory limit.
 */
final class Values {
  private static final int LONG_OF = 4;
  private static final int LONG_MAX = 1_500;
  private static final int HUGE_OF = 100;
  private static final int HUGE_MAX = 48_000;

  private final String writer;
  private final RandomGenerator random;
  private long count;

  Values(String writer, RandomGenerator random) {
    this.writer = writer;
    this.random = random;
  }

  /** The next value for a put. */
  String next() {
    String value = writer + "." + ++count;
    if (random.nextInt(HUGE_OF) == 0) {
      return value + "/" + letters(random.nextInt(HUGE_MAX));
    }
    return random.nextInt(LONG_OF) == 0
        ? value + "/" + ".".repeat(random.nextInt(LONG_MAX))
        : value;
  }

  /** The next value for an append. It is short, because appended keys only grow. */
  String nextPart() {
    return "[" + writer + "." + ++count + "]";
  }

  /** They do not compress, so their values files are large enough for merges to share them. */
  private static String letters(int length) {
    StringBuilder text = new StringBuilder(length);
    new SplittableRandom(length).ints(length, 'a', 'z' + 1).forEach(text::appendCodePoint);
    return text.toString();
  }
}
