package io.flotilla.deploy.command;

import io.flotilla.base.text.Printable;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.cluster.EndpointClusters;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A command that talks to a cluster as any client does. */
public abstract class ClientCommand extends EndpointsCommand {
  /** The client ends its calls itself; waiting longer than that would hide a defect. */
  private static final long GRACE_SECONDS = 5;

  private Optional<FlotillaClient> shared = Optional.empty();
  private Optional<FlotillaClient> own = Optional.empty();

  protected ClientCommand(Shell shell) {
    super(shell);
  }

  /** Makes this command use {@code client}, and leave it open. */
  public final void share(FlotillaClient client) {
    shared = Optional.of(client);
  }

  /** Whether this command runs inside another one, which then handles the signals. */
  protected final boolean isShared() {
    return shared.isPresent();
  }

  /** Opens a client that stays at its cluster. */
  protected FlotillaClient connect() {
    FlotillaClient client = FlotillaClient.connect(config());
    Optional<EndpointClusters> clash = clashToPass(client);
    if (clash.isEmpty()) {
      client.onWarning(this::warnOfClient);
      return client;
    }
    client.close();
    String shown = clash.get().largest();
    shell()
        .warn(
            Printable.of(
                "the endpoints belong to different clusters, "
                    + clash.get().text()
                    + "; this is about "
                    + shown
                    + ", and --cluster selects another"));
    pin(shown);
    return FlotillaClient.connect(config());
  }

  private Optional<EndpointClusters> clashToPass(FlotillaClient client) {
    return isDiagnostic() ? clustersOf(client).filter(EndpointClusters::isClash) : Optional.empty();
  }

  /** Whether it only looks, and so must also run if the endpoints belong to several clusters. */
  protected boolean isDiagnostic() {
    return false;
  }

  /** The nodes to ask directly. */
  protected final List<String> endpoints() {
    return endpointsOf(own.or(() -> shared).orElseThrow());
  }

  /** The reports of the nodes that answer, if any. A login that they refuse ends the command. */
  protected final NodeReports askReports(MonitorClient monitor) {
    NodeReports reports = Await.end(monitor.reports(endpoints()));
    if (reports.byAddress().isEmpty() && monitor.denial().isPresent()) {
      throw FlotillaException.denied(monitor.denial().orElseThrow());
    }
    return reports;
  }

  /** Does the work; the exit code is one of {@link Exit}. */
  protected abstract int run(FlotillaClient client) throws IOException;

  @Override
  public final Integer call() throws IOException {
    if (shared.isPresent() && clashToPass(shared.get()).isEmpty()) {
      return run(shared.get());
    }
    try (FlotillaClient client = connect()) {
      own = Optional.of(client);
      return run(client);
    }
  }

  /** The result of a call of the client, or its failure, thrown. */
  protected final <T> T await(CompletableFuture<T> call) {
    return Await.answer(call, timeout().toSeconds() + GRACE_SECONDS);
  }
}
