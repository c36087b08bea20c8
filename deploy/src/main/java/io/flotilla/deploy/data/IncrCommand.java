package io.flotilla.deploy.data;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.shell.ClientCommand;
import io.flotilla.deploy.shell.Exit;
import io.flotilla.deploy.shell.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Adds to a number. */
@Command(
    name = "incr",
    description = "Add N to the decimal integer in KEY and print the sum; no key counts as 0.")
public final class IncrCommand extends ClientCommand {
  @Parameters(index = "0", paramLabel = "KEY")
  private String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "N",
      description = "May be negative (default 1).")
  private long delta = 1;

  public IncrCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    shell().out().println(await(client.increment(Arguments.key(key), delta)));
    return Exit.DONE;
  }
}
