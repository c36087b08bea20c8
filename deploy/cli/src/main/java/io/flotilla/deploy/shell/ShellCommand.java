package io.flotilla.deploy.shell;

import io.flotilla.base.text.Reasons;
import io.flotilla.base.text.TextException;
import io.flotilla.base.text.TextLines;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Commands;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs commands from the terminal or from a script. */
@Command(
    name = "shell",
    header = "Run commands at a prompt, over one connection.",
    description =
        "Run client commands over one connection, with history and completion. Without a terminal, run each line of standard input as it arrives, and stop at the first exit code above 1.")
public final class ShellCommand extends DataCommand {
  @Option(
      names = "--history-file",
      paramLabel = "FILE",
      description = "Where to keep the history (default ~/.flotilla_history).")
  private Optional<Path> history = Optional.empty();

  @Option(names = "--no-history", description = "Do not read or write a history file.")
  private boolean isWithoutHistory;

  @Spec private CommandSpec spec = CommandSpec.create();

  private final Function<Shell, Commands> commands;

  public ShellCommand(Shell shell, Function<Shell, Commands> commands) {
    super(shell);
    this.commands = commands;
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    try (Interpreter interpreter = new Interpreter(shell(), commands, spec, client, config())) {
      return run(interpreter);
    }
  }

  private int run(Interpreter interpreter) throws IOException {
    // The start script sets this if input and output are terminals.
    if (!Boolean.getBoolean("flotilla.interactive")) {
      try {
        return script(interpreter);
      } catch (TextException malformed) {
        throw CommandFailure.usage("standard input: %s", Reasons.of(malformed));
      }
    }
    Optional<Path> usual =
        Optional.ofNullable(shell().env().get("HOME"))
            .map(home -> Path.of(home).resolve(".flotilla_history"));
    new Prompt(shell(), interpreter)
        .run(isWithoutHistory ? Optional.empty() : history.or(() -> usual));
    return Exit.DONE;
  }

  /** Returns the exit code of the last command. */
  private int script(Interpreter interpreter) throws IOException {
    TextLines lines = TextLines.of(shell().in());
    int exit = Exit.DONE;
    while (exit <= Exit.NO) {
      Optional<String> line = lines.next();
      if (line.isEmpty() || Interpreter.isExit(line.get())) {
        return exit;
      }
      exit = interpreter.run(line.get()).orElse(exit);
    }
    throw CommandFailure.of(exit, "stopped at line %d; the lines before it have run", lines.line());
  }
}
