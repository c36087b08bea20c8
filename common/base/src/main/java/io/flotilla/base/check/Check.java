package io.flotilla.base.check;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;

/**
 * Always-on assertions.
 *
 * <p>A failed check is a broken invariant, never an operating error. The node stops, because it
 * could otherwise acknowledge a wrong state. Stateless, any thread.
 */
public final class Check {
  private Check() {}

  /** Throws {@link AssertionError} with {@code message} unless {@code condition} holds. */
  public static void that(boolean condition, String message) {
    if (!condition) {
      throw new AssertionError(message);
    }
  }

  /** Like {@link #that(boolean, String, Object...)}, without allocation. */
  @FormatMethod
  public static void that(boolean condition, String format, long argument) {
    if (!condition) {
      throw new AssertionError(String.format(Locale.ROOT, format, argument));
    }
  }

  /** Like {@link #that(boolean, String, Object...)}, without allocation. */
  @FormatMethod
  public static void that(boolean condition, String format, long first, long second) {
    if (!condition) {
      throw new AssertionError(String.format(Locale.ROOT, format, first, second));
    }
  }

  /** Like {@link #that(boolean, String)}; the message is formatted only when the check fails. */
  @FormatMethod
  public static void that(boolean condition, String format, Object... arguments) {
    if (!condition) {
      throw new AssertionError(String.format(Locale.ROOT, format, arguments));
    }
  }
}
