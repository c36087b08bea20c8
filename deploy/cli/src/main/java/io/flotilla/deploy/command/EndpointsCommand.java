package io.flotilla.deploy.command;

import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.config.ClientVariables;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.internal.v1.JournalPart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** A command with the options --endpoints and --timeout. */
public abstract class EndpointsCommand extends TlsCommand {
  /** The endpoint used if none is given. */
  public static final String ENDPOINT_DEFAULT = "127.0.0.1:7101";

  /** The help of the option --zone, for the commands that have it. */
  protected static final String ZONE_HELP =
      "Read from a replica in this zone (default: FLOTILLA_ZONE).";

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Comma-separated client addresses of any nodes (default: FLOTILLA_ENDPOINTS, or "
              + ENDPOINT_DEFAULT
              + ").")
  private List<String> endpoints = new ArrayList<>();

  @Option(
      names = "--timeout",
      converter = Converters.Span.class,
      paramLabel = "DURATION",
      description = "Timeout for each request, including retries (default: 10s; at most 1h).")
  private Duration timeout = Duration.ofSeconds(10);

  protected EndpointsCommand(Shell shell) {
    super(shell);
  }

  /** How long a call may take. */
  protected final Duration timeout() {
    return timeout;
  }

  /** The client configuration from the options and the environment. */
  protected final ClientConfig config() {
    return ClientConfig.of(endpoints()).withTls(tls()).withDeadline(timeout).withoutFollowing();
  }

  /** The same for a client in the zone that an option or the environment names. */
  protected final ClientConfig configIn(Optional<String> zone) {
    return config().withZone(zone.orElse(shell().env().getOrDefault(ClientVariables.ZONE, "")));
  }

  /** Prints a warning of the client. */
  protected final void warnOfClient(String warning) {
    shell().say("warning: %s", warning);
  }

  /** The nodes to ask. */
  protected final List<String> endpoints() {
    List<String> named = endpoints.isEmpty() ? ClientVariables.endpoints(shell().env()) : endpoints;
    return named.isEmpty() ? List.of(ENDPOINT_DEFAULT) : named;
  }

  /** The reports of the nodes that answer, if any. A login that they refuse ends the command. */
  protected final NodeReports askReports(MonitorClient monitor) {
    NodeReports reports = Await.end(monitor.reports(endpoints()));
    if (reports.byAddress().isEmpty() && monitor.denial().isPresent()) {
      throw FlotillaException.denied(monitor.denial().orElseThrow());
    }
    return reports;
  }

  /** A notice that this command does {@code action} to the cluster of {@code client}. */
  protected final JournalNotice notice(FlotillaClient client, JournalPart.Action action) {
    return new JournalNotice(client, endpoints(), tls(), shell(), action);
  }
}
