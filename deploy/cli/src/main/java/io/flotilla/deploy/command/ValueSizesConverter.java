package io.flotilla.deploy.command;

import io.flotilla.bench.load.ValueSizes;
import picocli.CommandLine.TypeConversionException;

/** Reads the value sizes of a benchmark: one size, or a range such as {@code 100-4KiB}. */
public final class ValueSizesConverter {
  private ValueSizesConverter() {}

  /**
   * The sizes that {@code text} names.
   *
   * @throws IllegalArgumentException with one line that names the cause
   */
  public static ValueSizes convert(String text) {
    String[] ends = text.split("[-–]|\\.\\.", -1);
    if (ends.length > 2 || ends[0].isBlank() || ends[ends.length - 1].isBlank()) {
      throw new IllegalArgumentException(
          "--value-bytes needs a size or a range such as 100-4KiB, not '" + text + "'");
    }
    return new ValueSizes(bytes(ends[0]), bytes(ends[ends.length - 1]));
  }

  private static int bytes(String size) {
    try {
      return new Converters.IntBytes().convert(size.strip());
    } catch (TypeConversionException wrong) {
      throw new IllegalArgumentException("--value-bytes: " + wrong.getMessage(), wrong);
    }
  }
}
