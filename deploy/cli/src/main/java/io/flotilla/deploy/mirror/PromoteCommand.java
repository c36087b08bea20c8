package io.flotilla.deploy.mirror;

import com.google.common.collect.LinkedListMultimap;
import com.google.common.collect.ListMultimap;
import io.flotilla.base.text.Printable;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.copies.mirror.PredecessorFinder;
import io.flotilla.copies.mirror.Promotion;
import io.flotilla.deploy.backup.ShellSeams;
import io.flotilla.deploy.command.ClientCommand;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import java.time.Duration;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Opens a standby or a demoted cluster to all writers. */
@Command(
    name = "promote",
    header = "Open a standby to writers when its primary is lost.",
    description =
        "Open a standby to all writers, and print the moment of the primary that it has reached."
            + " It first copies the last writes of the primary and demotes it, if that answers and continues the standby's history."
            + " Otherwise it says what is lost and goes on, so it needs neither the primary nor the mirror."
            + " It also opens a demoted cluster again, and can be run again after a failure.")
public final class PromoteCommand extends ClientCommand {
  /**
   * A primary that was not named is probably lost, so a long timeout must not delay its successor.
   * This outlasts a pause of some seconds and the elections after it.
   */
  private static final Duration UNNAMED_DEADLINE = Duration.ofSeconds(10);

  /** A script should not wait that long again when the command tries to demote a lost primary. */
  private static final Duration REPEATED_DEADLINE = Duration.ofSeconds(3);

  @Option(
      names = "--force",
      description =
          "Promote even in the middle of the first copy, or after the standby has lost shards."
              + " Keys may then be missing or outdated, and transactions torn."
              + " Open a demoted cluster even if its successor does not answer.")
  private boolean force;

  @Option(
      names = "--accept-loss",
      description =
          "Promote even if the standby cannot take the last writes of a primary that answers, such as for lack of space.")
  private boolean acceptsLoss;

  @Option(
      names = "--detach",
      description =
          "Make the standby a cluster of its own, and leave the primary and its clients alone.")
  private boolean detach;

  @Option(
      names = "--if-demoted",
      description = "Only undo a demotion, and refuse if the cluster has become a standby.")
  private boolean ifDemoted;

  @Option(
      names = "--undo",
      description =
          "At the old primary: demote its promoted successor, and take writes again without those of the successor.")
  private boolean undo;

  @Option(names = "--dry-run", description = "Only say which writes would be lost.")
  private boolean dryRun;

  @Option(
      names = "--from",
      paramLabel = "ENDPOINTS",
      description =
          "Client ports of the other cluster; else those last known."
              + " Without any --from-* option, the login is the same as for this cluster.")
  private Optional<String> from = Optional.empty();

  @Mixin private final PrimaryOptions login = new PrimaryOptions();

  private final ListMultimap<String, FlotillaClient> clients = LinkedListMultimap.create();

  public PromoteCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) {
    if (undo && detach) {
      throw CommandFailure.usage("--undo and --detach exclude each other");
    }
    // A mistake in the options must show before anything is promoted.
    PredecessorFinder others =
        new PredecessorFinder(
            from.map(named -> connect(named, timeout())),
            known -> connectUnnamed(String.join(",", known)));
    Promotion promotion =
        new Promotion(
            client,
            others,
            new ShellSeams(shell()),
            force,
            detach,
            acceptsLoss,
            new Notices(shell()));
    try {
      if (dryRun) {
        StandbyRun.ends(() -> shell().out().println(Printable.of(preview(promotion))));
      } else {
        String option = undo ? " --undo" : ifDemoted ? " --if-demoted" : detach ? " --detach" : "";
        StandbyRun.toEnd("promotion", "ctl promote" + option, () -> promote(promotion));
      }
    } finally {
      clients.values().forEach(FlotillaClient::close);
    }
    shell().out().flush();
    return Exit.DONE;
  }

  private String preview(Promotion promotion) {
    return ifDemoted || undo ? promotion.previewIfDemoted(undo) : promotion.preview();
  }

  private void promote(Promotion promotion) {
    if (ifDemoted || undo) {
      promotion.runIfDemoted(undo);
    } else {
      promotion.run().ifPresent(moment -> shell().out().println(moment.time()));
    }
  }

  private FlotillaClient connectUnnamed(String endpoints) {
    return connect(
        endpoints, clients.containsKey(endpoints) ? REPEATED_DEADLINE : UNNAMED_DEADLINE);
  }

  private FlotillaClient connect(String endpoints, Duration deadline) {
    FlotillaClient client = newClient(endpoints, deadline);
    clients.put(endpoints, client);
    return client;
  }

  private FlotillaClient newClient(String endpoints, Duration deadline) {
    ClientConfig config = login.config(shell(), endpoints).withDeadline(deadline);
    return FlotillaClient.connect(config.tls().isEnabled() ? config : config.withTls(tls()));
  }
}
