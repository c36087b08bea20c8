package io.flotilla.base.text;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.concurrent.CompletionException;

/** Says in a few words why something failed. */
public final class Reasons {
  private Reasons() {}

  /** The failure's message, or its class name if it has none. */
  public static String of(Throwable failure) {
    Throwable cause = failure.getCause();
    Throwable root = failure instanceof CompletionException && cause != null ? cause : failure;
    if (root instanceof FileSystemException refused) {
      return refused.getFile() + ": " + of(refused);
    }
    String message = root.getMessage();
    return message == null ? root.getClass().getSimpleName() : message;
  }

  /** Common file errors are identified by their class and have no reason text. */
  private static String of(FileSystemException refused) {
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
}
