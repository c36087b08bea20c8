package io.flotilla.deploy.command;

import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.config.ClientVariables;
import io.flotilla.internal.v1.JournalPart;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** A command with the options --endpoints and --timeout. */
public abstract class EndpointsCommand extends TlsCommand {
  /** The endpoint used if none is given. */
  public static final String ENDPOINT_DEFAULT = "127.0.0.1:7101";

  @Option(
      names = "--endpoints",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Client ports of any nodes, separated by commas; else FLOTILLA_ENDPOINTS, else "
              + ENDPOINT_DEFAULT
              + ".")
  private List<String> endpoints = new ArrayList<>();

  @Option(
      names = "--timeout",
      converter = Converters.Span.class,
      paramLabel = "DURATION",
      description = "How long a call may take, retries included (default 10s, at most 1h).")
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

  /** The nodes to ask. */
  protected final List<String> endpoints() {
    List<String> named = endpoints.isEmpty() ? ClientVariables.endpoints(shell().env()) : endpoints;
    return named.isEmpty() ? List.of(ENDPOINT_DEFAULT) : named;
  }

  /** A notice that this command does {@code action} to the cluster of {@code client}. */
  protected final JournalNotice notice(FlotillaClient client, JournalPart.Action action) {
    return new JournalNotice(client, endpoints(), tls(), shell(), action);
  }
}
