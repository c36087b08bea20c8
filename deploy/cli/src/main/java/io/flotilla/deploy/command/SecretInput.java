package io.flotilla.deploy.command;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.Reasons;
import io.flotilla.base.tls.Authorization;
import io.flotilla.base.tls.SecretFile;
import io.flotilla.base.tls.TlsFileException;
import java.io.Console;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;

/**
 * Reads passwords, tokens and keys. Messages quote no path, which may be a secret given by mistake.
 */
public final class SecretInput {
  private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}&&[^\t]]");
  private static final Pattern PADDED = Pattern.compile("^\\h|\\h$");
  private static final Pattern SEVERAL_LINES =
      Pattern.compile("[\\P{Cc}\t]*+[\r\n][\\P{Cc}\t\r\n]*+");

  private SecretInput() {}

  /** The converter of options that name the file of a secret, where "-" is standard input. */
  public static final class Source implements ITypeConverter<Path> {
    @Override
    public Path convert(String text) {
      return text.equals("-") ? Path.of(text) : TypedPath.convert(text);
    }
  }

  /** The secret in a file, or in standard input for "-". See {@link SecretFile#read()}. */
  public static ByteString read(Shell shell, String option, Path file) {
    SecretFile secret = new SecretFile(option, file);
    try {
      return isStandardInput(file) ? secret.read(shell.in()) : secret.read();
    } catch (TlsFileException unusable) {
      throw CommandFailure.usage("%s", Reasons.of(unusable));
    } catch (IOException unreadable) {
      throw CommandFailure.usage("the file of %s cannot be read", option);
    }
  }

  /**
   * Reads a password that is about to be set. A mistake in it would only show at the next login, so
   * it is refused or reported now.
   */
  public static ByteString readNew(Shell shell, String option, Path file) {
    ByteString password = read(shell, option, file);
    String text = password.toStringUtf8();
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

  /** A login with the secret in a file or in standard input. See {@link SecretFile#login}. */
  static Authorization login(
      Shell shell, String option, Path file, Function<ByteString, String> header) {
    return isStandardInput(file)
        ? Authorization.fixed(header.apply(read(shell, option, file)))
        : new SecretFile(option, file).login(header);
  }

  private static boolean isStandardInput(Path file) {
    return file.toString().equals("-");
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
}
