package io.flotilla.deploy.shell;

import com.google.protobuf.ByteString;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;

/** Reads passwords and tokens. Messages quote no path, which may be a secret given by mistake. */
public final class SecretInput {
  private static final int FILE_BYTES_MAX = 4096;
  private static final ByteString BYTE_ORDER_MARK = ByteString.copyFromUtf8("\ufeff");

  private SecretInput() {}

  /**
   * The bytes of a file, or of standard input for "-", without a byte order mark and one final line
   * break.
   */
  public static ByteString read(Shell shell, String option, Path file) {
    try {
      if (file.toString().equals("-")) {
        return content(shell.in(), option);
      }
      PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
      if (Files.isRegularFile(file)
          && view != null
          && view.readAttributes().permissions().contains(PosixFilePermission.OTHERS_READ)) {
        throw CommandFailure.usage(
            "every user can read the file of %s; run chmod 600 on it", option);
      }
      try (InputStream in = Files.newInputStream(file)) {
        return content(in, option);
      }
    } catch (NoSuchFileException missing) {
      throw CommandFailure.usage("the file of %s does not exist", option);
    } catch (IOException unreadable) {
      throw CommandFailure.usage(
          "the file of %s %s",
          option, Files.isDirectory(file) ? "is a directory" : "cannot be read");
    }
  }

  /**
   * Asks at the terminal, without echo.
   *
   * @param instead the other ways to give the password
   */
  public static ByteString ask(Shell shell, String prompt, String instead) {
    Console console = shell.terminal() ? System.console() : null;
    char[] typed = console == null ? null : console.readPassword("%s: ", prompt);
    if (typed == null) {
      throw CommandFailure.usage("no password was typed at a terminal; give %s", instead);
    }
    return decoded(new String(typed));
  }

  /**
   * The JVM replaces bytes that the locale cannot decode, which would make different passwords
   * equal.
   */
  static ByteString decoded(String text) {
    if (text.contains("\ufffd")) {
      throw CommandFailure.usage("the password is not text in this locale; give it in a file");
    }
    return ByteString.copyFromUtf8(text);
  }

  private static ByteString content(InputStream in, String option) throws IOException {
    ByteString bytes = ByteString.copyFrom(in.readNBytes(FILE_BYTES_MAX + 1));
    if (bytes.size() > FILE_BYTES_MAX) {
      throw CommandFailure.usage("the file of %s is too large for a password or token", option);
    }
    int lineBreak =
        bytes.endsWith(ByteString.copyFromUtf8("\r\n"))
            ? 2
            : bytes.endsWith(ByteString.copyFromUtf8("\n")) ? 1 : 0;
    return bytes.substring(
        bytes.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.size() : 0, bytes.size() - lineBreak);
  }
}
