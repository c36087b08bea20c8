package io.flotilla.deploy.command;

import com.google.errorprone.annotations.FormatMethod;
import io.flotilla.deploy.server.log.SystemdJournal;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;

/**
 * The streams and environment of a command.
 *
 * @param in standard input
 * @param out results only
 * @param err progress and errors
 * @param env the environment
 * @param terminal whether standard error is a terminal, so that progress may be drawn
 * @param destination where standard output goes
 */
public record Shell(
    InputStream in,
    PrintStream out,
    PrintStream err,
    Map<String, String> env,
    boolean terminal,
    Destination destination) {
  private static final int OUT_BUFFER_BYTES = 1 << 16;

  /** A shell whose output stays in this process. */
  public Shell(
      InputStream in, PrintStream out, PrintStream err, Map<String, String> env, boolean terminal) {
    this(in, out, err, env, terminal, Destination.OTHER);
  }

  /**
   * The shell of this process. The start script sets a property if standard error is a terminal.
   */
  public static Shell real() {
    PrintStream out =
        new PrintStream(
            new BufferedOutputStream(
                new StandardOutput(new FileOutputStream(FileDescriptor.out)), OUT_BUFFER_BYTES),
            false,
            StandardCharsets.UTF_8);
    PrintStream err =
        new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
    return new Shell(
        System.in,
        out,
        err,
        System.getenv(),
        Boolean.getBoolean("flotilla.terminal"),
        Destination.real());
  }

  /** The same without standard error, for a step whose progress and warnings would mislead. */
  public Shell muted() {
    PrintStream nowhere =
        new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8);
    return new Shell(in, out, nowhere, env, false, destination);
  }

  /** Prints one line to standard output. */
  @FormatMethod
  public void print(String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
  }

  /** Prints one line to standard error. */
  @FormatMethod
  public void say(String format, Object... arguments) {
    String line = String.format(Locale.ROOT, format, arguments) + System.lineSeparator();
    err.writeBytes(line.getBytes(StandardCharsets.UTF_8));
    err.flush();
  }

  /** Reports something that does not end the command. */
  public void warn(String warning) {
    report(SystemdJournal.WARNING, "flotilla: warning: " + warning);
  }

  /** Reports why the command has failed. */
  public void error(String reason) {
    report(SystemdJournal.ERROR, "flotilla: " + reason);
  }

  private void report(int priority, String text) {
    say(
        "%s",
        SystemdJournal.readsStandardError(env)
            ? SystemdJournal.marked(priority, text).strip()
            : text);
  }
}
