package io.flotilla.deploy.command;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.TextLines;
import io.flotilla.base.tls.Pem;
import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/**
 * Reads passwords, tokens and keys. Messages quote no path, which may be a secret given by mistake.
 */
public final class SecretInput {
  private static final int FILE_BYTES_MAX = 4096;
  private static final ByteString BYTE_ORDER_MARK = ByteString.copyFromUtf8("\ufeff");
  private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\t]]");
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\t]]");
  private static final Pattern PADDED = Pattern.compile("^\\h|\\h$");
  private static final Pattern SEVERAL_LINES =
      Pattern.compile("[\\P{Cc}\t]*+[\r\n][\\P{Cc}\t\r\n]*+");
  private static final Pattern UNMARKED_UTF_16 = Pattern.compile("\0?(?:[^\0]\0){4,}+[^\0]?");

  private SecretInput() {}

  /** The converter of options that name the file of a secret, where "-" is standard input. */
  public static final class Source implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
      return text.equals("-") ? Path.of(text) : TypedPath.convert(text);
    }
  }

  /**
   * The secret in a file, or in standard input for "-". Of a text file with one line, it is that
   * line in UTF-8. Of any other file, it is all bytes but a byte order mark and a last line break.
   */
  public static ByteString read(Shell shell, String option, Path file) {
    ByteString content = content(shell, option, file);
    return onlyLine(content).orElseGet(() -> trimmed(content));
  }

  /**
   * Reads a password that is about to be set. A mistake in it would only show at the next login, so
   * it is refused or reported now.
   */
  public static ByteString readNew(Shell shell, String option, Path file) {
    ByteString password = read(shell, option, file);
    String text = password.toStringUtf8();
    if (UNMARKED_UTF_16.matcher(text).matches()) {
      throw CommandFailure.usage(
          "the file of %s looks like UTF-16 without a byte order mark; save it as UTF-8", option);
    }
    if (password.isValidUtf8() && SEVERAL_LINES.matcher(text).matches()) {
      throw CommandFailure.usage(
          "the file of %s has several lines; it must hold only the password", option);
    }
    if (!password.isValidUtf8() || INVISIBLE.matcher(text).find()) {
      shell.warn("the password has bytes that cannot be typed; it works only from a file");
    } else if (PADDED.matcher(text).find()) {
      shell.warn("the password begins or ends with a space, which is a part of it");
    }
    return password;
  }

  private static ByteString content(Shell shell, String option, Path file) {
    try {
      if (file.toString().equals("-")) {
        return content(shell.in(), option);
      }
      if (Files.isRegularFile(file) && Pem.isOpenToAll(file)) {
        throw CommandFailure.usage(
            "every user can read the file of %s; run chmod 600 on it", option);
      }
      try (InputStream in = Files.newInputStream(file)) {
        return content(in, option);
      }
    } catch (NoSuchFileException missing) {
      throw CommandFailure.usage(
          "the file of %s does not exist; give a path, and not the secret itself", option);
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
      throw CommandFailure.usage("the file of %s is too large for a secret", option);
    }
    return bytes;
  }

  /** Editors add empty lines, and PowerShell writes UTF-16. */
  private static Optional<ByteString> onlyLine(ByteString content) {
    try {
      TextLines lines = TextLines.of(content.newInput());
      Optional<String> first = lines.nextNonBlank();
      return lines.nextNonBlank().isPresent()
          ? Optional.empty()
          : first.filter(line -> !CONTROL.matcher(line).find()).map(ByteString::copyFromUtf8);
    } catch (IOException notText) {
      return Optional.empty();
    }
  }

  private static ByteString trimmed(ByteString bytes) {
    int lineBreak =
        bytes.endsWith(ByteString.copyFromUtf8("\r\n"))
            ? 2
            : bytes.endsWith(ByteString.copyFromUtf8("\n")) ? 1 : 0;
    return bytes.substring(
        bytes.startsWith(BYTE_ORDER_MARK) ? BYTE_ORDER_MARK.size() : 0, bytes.size() - lineBreak);
  }
}
