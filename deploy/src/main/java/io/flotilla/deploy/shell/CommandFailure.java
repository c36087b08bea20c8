package io.flotilla.deploy.shell;

import com.google.errorprone.annotations.FormatMethod;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Locale;
import java.util.concurrent.CompletionException;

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

  /** Ends a command with an exit code and no message. */
  static CommandFailure silent(int exit) {
    return new CommandFailure(exit, SILENCE);
  }

  /** The failure's message, or its class name if it has none. */
  public static String reasonOf(Throwable failure) {
    Throwable cause = failure.getCause();
    Throwable root = failure instanceof CompletionException && cause != null ? cause : failure;
    if (root instanceof FileSystemException refused) {
      return refused.getFile() + ": " + reasonOf(refused);
    }
    String message = root.getMessage();
    return message == null ? root.getClass().getSimpleName() : message;
  }

  /** Common file errors are identified by their class and have no reason text. */
  private static String reasonOf(FileSystemException refused) {
    if (refused instanceof NoSuchFileException) {
      return "no such file or directory";
    }
    if (refused instanceof AccessDeniedException) {
      return "permission denied";
    }
    if (refused instanceof FileAlreadyExistsException) {
      return "exists already";
    }
    String reason = refused.getReason();
    return reason == null ? refused.getClass().getSimpleName() : reason;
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
