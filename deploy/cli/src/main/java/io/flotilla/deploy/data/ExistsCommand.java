package io.flotilla.deploy.data;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.DataCommand;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Says whether a key exists. */
@Command(
    name = "exists",
    header = "Check whether a key exists.",
    description = "Exit with 0 if KEY exists, and with 1 if it does not.")
public final class ExistsCommand extends DataCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key = "";

  public ExistsCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    return await(client.exists(Arguments.key(key))) ? Exit.DONE : Exit.NO;
  }
}
