package io.flotilla.copies.mirror;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;

/** Why a cluster cannot take the role that a command has for it. The message says what to do. */
public final class StandbyRefusal extends RuntimeException {
  private static final long serialVersionUID = 1;

  @FormatMethod
  StandbyRefusal(String format, Object... arguments) {
    super(String.format(Locale.ROOT, format, arguments));
  }

  @FormatMethod
  StandbyRefusal(Throwable cause, String format, Object... arguments) {
    super(String.format(Locale.ROOT, format, arguments), cause);
  }
}
