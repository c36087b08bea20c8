package io.flotilla.deploy.command;

import com.google.common.primitives.Doubles;
import io.flotilla.deploy.config.Durations;
import io.flotilla.deploy.config.Sizes;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads the durations and sizes of options in the same forms as those of settings. */
public final class Converters {
  private Converters() {}

  /** For an option that needs a unit of time. */
  public static final class Span implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return Durations.parse(text).orElseThrow(() -> refusal(text, "duration", Durations.FORM));
    }
  }

  /** For an option whose name says "seconds": a plain number, or any duration. */
  public static final class Seconds implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      // Java would read the d of "1d" as the suffix of a double.
      return text.matches("[-+0-9.eE]*[0-9.]")
          ? Double.parseDouble(text)
          : new Span().convert(text).toNanos() / 1e9;
    }
  }

  /** A number, with or without a percent sign. */
  public static final class Percent implements ITypeConverter<Double> {
    @Override
    public Double convert(String text) {
      return Optional.ofNullable(Doubles.tryParse(text.replaceFirst(" ?%$", "")))
          .orElseThrow(() -> new TypeConversionException("write a percentage such as 10"));
    }
  }

  /** For an option whose name says "minutes": a plain number, or any duration. */
  public static final class Minutes implements ITypeConverter<Duration> {
    @Override
    public Duration convert(String text) {
      return new Span().convert(text.matches(Sizes.NUMBER) ? text + "m" : text);
    }
  }

  /** For an option whose name says "bytes": a plain number, or any size. */
  public static final class Bytes implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return Sizes.parse(text.matches("\\+?[0-9]+") ? text.replace("+", "") + "B" : text)
          .orElseThrow(() -> refusal(text, "size", Sizes.FORM));
    }
  }

  /** For an option whose name says "gigabytes": a plain number, or any size. It gives bytes. */
  public static final class Gigabytes implements ITypeConverter<Long> {
    @Override
    public Long convert(String text) {
      return new Bytes().convert(text.matches("[0-9.]+") ? text + "GB" : text);
    }
  }

  /** For an option whose number of bytes must fit an {@code int}. */
  public static final class IntBytes implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      long bytes = new Bytes().convert(text);
      if (bytes != (int) bytes) {
        throw new TypeConversionException("'" + text + "' is too large");
      }
      return (int) bytes;
    }
  }

  private static TypeConversionException refusal(String text, String kind, String form) {
    return new TypeConversionException("'" + text + "' is not a " + kind + ": " + form);
  }
}
