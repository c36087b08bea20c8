package io.flotilla.deploy.command;

import com.google.errorprone.annotations.FormatMethod;
import java.util.Locale;

/** Ends a command with one line for the user and an exit code. */
public final class CommandFailure extends RuntimeException {
  private static final long serialVersionUID = 1;

  private static final String SILENCE = "";

  private final int exit;

  private CommandFailure(int exit, String message) {
    super(message);
    this.exit = exit;
  }

  /** A failure with one of the codes of {@link Exit}. */
  @FormatMethod
  public static CommandFailure of(int exit, String format, Object... arguments) {
    return new CommandFailure(exit, String.format(Locale.ROOT, format, arguments));
  }

  /** The command was used wrongly or given bad input. */
  @FormatMethod
  public static CommandFailure usage(String format, Object... arguments) {
    return of(Exit.USAGE, format, arguments);
  }

  /** Refuses a value of {@code flag} that is below 1. */
  public static void requirePositive(String flag, long value) {
    if (value < 1) {
      throw usage("%s must be at least 1, not %d", flag, value);
    }
  }

  /** Ends a command with an exit code and no message. */
  static CommandFailure silent(int exit) {
    return new CommandFailure(exit, SILENCE);
  }

  /** Whether there is no message to print. */
  public boolean isSilent() {
    return SILENCE.equals(getMessage());
  }

  /** One of the codes of {@link Exit}. */
  public int exit() {
    return exit;
  }
}
