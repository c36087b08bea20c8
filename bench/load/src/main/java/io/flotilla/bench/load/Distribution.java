package io.flotilla.bench.load;

import java.util.Locale;

/** How the key of an operation is chosen. */
public enum Distribution {
  UNIFORM,

  /** A few keys, scattered over the key space, get most operations. */
  ZIPFIAN,

  /** Like {@link #ZIPFIAN}, but the popular keys are those that were inserted last. */
  LATEST;

  /**
   * The distribution that {@code word} names.
   *
   * @throws IllegalArgumentException with one line that lists the valid names
   */
  public static Distribution named(String word) {
    for (Distribution distribution : values()) {
      if (distribution.word().equalsIgnoreCase(word.strip())) {
        return distribution;
      }
    }
    throw new IllegalArgumentException(
        "unknown distribution '" + word + "': choose one of uniform, zipfian, latest");
  }

  /** The name as the command line spells it. */
  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }
}
