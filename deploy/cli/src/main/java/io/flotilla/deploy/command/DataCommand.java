package io.flotilla.deploy.command;

import io.flotilla.base.text.Printable;
import io.flotilla.client.ClientConfig.OnSuccessor;
import io.flotilla.client.FlotillaClient;
import java.util.Optional;
import picocli.CommandLine.Option;

/** A command on keys. It follows to the successor of its cluster, as an application does. */
public abstract class DataCommand extends ClientCommand {
  @Option(
      names = "--no-follow",
      description = "Do not follow a failover, and read from a standby or a demoted cluster too.")
  private boolean stays;

  @Option(names = "--zone", paramLabel = "ZONE", description = ZONE_HELP)
  private Optional<String> zone = Optional.empty();

  protected DataCommand(Shell shell) {
    super(shell);
  }

  /** Whether the user wants this very cluster, even if another has taken over. */
  protected final boolean stays() {
    return stays;
  }

  @Override
  protected final FlotillaClient connect() {
    FlotillaClient client =
        FlotillaClient.connect(
            configIn(zone).with(stays ? OnSuccessor.READ_COPY : OnSuccessor.FOLLOW));
    client.onWarning(this::warnOfClient);
    client.onClusterChange((from, to, isSuccessor) ->
        shell()
            .say(
                "flotilla: went from the cluster %s to %s %s",
                Printable.of(from),
                isSuccessor ? "its successor" : "the primary",
                Printable.of(to)));
    return client;
  }
}
