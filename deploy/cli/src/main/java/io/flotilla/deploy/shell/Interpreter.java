package io.flotilla.deploy.shell;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Commands;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Shell;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Runs lines as commands. They inherit the shell's options and share its client. One thread. */
final class Interpreter implements AutoCloseable {
  static final List<String> EXITS = List.of("exit", "quit");

  private final Shell shell;
  private final LineOutput output;
  private final Commands commands;
  private final CommandSpec own;
  private final FlotillaClient client;
  private final ClientConfig stayingConfig;

  /** The client of the commands that address one site, such as those of ctl. */
  private Optional<FlotillaClient> staying = Optional.empty();

  /**
   * @param own the parsed command line of the shell itself
   * @param stayingConfig for the commands that address one site
   */
  Interpreter(
      Shell shell,
      Function<Shell, Commands> commands,
      CommandSpec own,
      FlotillaClient client,
      ClientConfig stayingConfig) {
    this.stayingConfig = stayingConfig;
    this.shell = shell;
    this.output = new LineOutput(shell.out());
    this.own = own;
    this.client = client;
    PrintStream out = new PrintStream(output, false, StandardCharsets.UTF_8);
    this.commands =
        commands.apply(
            new Shell(
                new NoInput(),
                out,
                shell.err(),
                shell.env(),
                shell.terminal(),
                shell.destination()));
  }

  static boolean isExit(String line) {
    return EXITS.contains(line.strip());
  }

  Completions completions() {
    return new Completions(commands.parser(), client);
  }

  /** Returns the exit code; empty if the line has no command. */
  OptionalInt run(String line) {
    List<String> words;
    try {
      words = LineTokenizer.of(line);
    } catch (CommandFailure malformed) {
      shell.say("flotilla: %s", Reasons.of(malformed));
      return OptionalInt.of(malformed.exit());
    }
    if (words.isEmpty()) {
      return OptionalInt.empty();
    }
    int exit = commands.run(this::prepare, words.toArray(String[]::new));
    output.endLine();
    // A client checks the cluster's id as it connects, and an admin request names no cluster. By
    // the next line, the address may lead to another one, as a port forward can.
    if (!stayingConfig.cluster().isEmpty()) {
      close();
    }
    return OptionalInt.of(exit);
  }

  private void prepare(CommandLine parser) {
    parser.setDefaultValueProvider(
        argument -> argument instanceof OptionSpec option ? inherited(option).orElse(null) : null);
    parser.setExecutionStrategy(parsed -> {
      parsed.asCommandLineList().forEach(this::share);
      return new CommandLine.RunLast().execute(parsed);
    });
  }

  private Optional<String> inherited(OptionSpec option) {
    return Optional.ofNullable(own.findOption(option.longestName()))
        .map(OptionSpec::originalStringValues)
        .filter(values -> !values.isEmpty())
        .map(values -> String.join(",", values));
  }

  /** A line with connection options of its own connects by itself. */
  private void share(CommandLine line) {
    boolean overrides =
        line.getParseResult().matchedOptions().stream()
            .anyMatch(option -> own.findOption(option.longestName()) != null);
    if (!overrides && line.getCommand() instanceof ClientCommand command) {
      command.share(command instanceof DataCommand ? client : staying());
    }
  }

  private FlotillaClient staying() {
    staying = staying.or(() -> Optional.of(FlotillaClient.connect(stayingConfig)));
    return staying.orElseThrow();
  }

  @Override
  public void close() {
    staying.ifPresent(FlotillaClient::close);
    staying = Optional.empty();
  }

  /** A command that read standard input would consume the following lines. */
  private static final class NoInput extends InputStream {
    @Override
    public int read() {
      throw CommandFailure.usage("commands in the shell cannot read standard input; name a file");
    }

    @Override
    public int read(byte[] bytes, int offset, int length) {
      return read();
    }
  }
}
