package io.flotilla.deploy.mirror;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Shell;
import java.time.Duration;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options of the commands that cannot work without the primary. */
final class PairOptions {
  @Option(
      names = "--from",
      required = true,
      paramLabel = "ENDPOINTS",
      description = "Client ports of any nodes of the primary, separated by commas.")
  private String endpoints = "";

  @Mixin private final PrimaryOptions login = new PrimaryOptions();

  @Option(
      names = "--no-users",
      description = "Do not give the standby the primary's users at its promotion.")
  private boolean withoutUsers;

  FlotillaClient connect(Shell shell, Duration deadline) {
    return FlotillaClient.connect(login.config(shell, endpoints).withDeadline(deadline));
  }

  boolean withUsers() {
    return !withoutUsers;
  }
}
