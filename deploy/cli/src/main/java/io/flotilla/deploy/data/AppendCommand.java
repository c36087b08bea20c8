package io.flotilla.deploy.data;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.io.IOException;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Adds to the end of a value. */
@Command(
    name = "append",
    header = "Append to a key's value.",
    description =
        "Append VALUE to the value of KEY. If VALUE is -, it is read from standard input.")
public final class AppendCommand extends DataCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE")
  private Optional<String> value = Optional.empty();

  @Option(
      names = "--file",
      paramLabel = "FILE",
      description = "Read the value from FILE instead of VALUE.")
  private Optional<String> file = Optional.empty();

  public AppendCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    await(client.append(Arguments.key(key), Arguments.value(value, file, shell())));
    return Exit.DONE;
  }
}
