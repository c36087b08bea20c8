package io.flotilla.deploy.command;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Option;

/** Asks a person at a terminal before a risky change. Without a terminal, nothing is asked. */
public final class Confirmation {
  /** The start script sets it if standard input is a terminal. */
  private static final String KEYBOARD = "flotilla.keyboard";

  @Option(names = "--yes", description = "Do not ask for confirmation on a terminal.")
  private boolean isGiven;

  /** Returns if the change may go ahead, and ends the command otherwise. */
  public void require(Shell shell, String risk) throws IOException {
    if (isGiven || !shell.terminal() || !Boolean.getBoolean(KEYBOARD)) {
      return;
    }
    shell.err().print(risk + "\nContinue? [y/N] ");
    shell.err().flush();
    if (!List.of("y", "yes").contains(typedLine().strip().toLowerCase(Locale.ROOT))) {
      throw CommandFailure.of(Exit.NO, "not confirmed, so nothing was changed");
    }
  }

  /** Inside {@code flotilla shell}, a command has no input of its own, and must not read ahead. */
  private static String typedLine() throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = System.in.read(); next >= 0 && next != '\n'; next = System.in.read()) {
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }
}
