package io.flotilla.client;

import io.flotilla.base.rpc.HostPort;
import java.time.Duration;
import java.util.List;

/**
 * The settings of a client.
 *
 * @param endpoints client addresses, {@code host:port}, of any nodes of the cluster
 * @param deadline the total time a call may take, including retries: above 0, at most 1 h
 * @param maxPending the maximum number of calls in flight; further calls fail immediately with BUSY
 */
public record ClientConfig(List<String> endpoints, Duration deadline, int maxPending) {
  private static final Duration DEADLINE_DEFAULT = Duration.ofSeconds(10);
  private static final Duration DEADLINE_MAX = Duration.ofHours(1);
  private static final int PENDING_DEFAULT = 65_536;

  public ClientConfig {
    endpoints = endpoints.stream().map(ClientConfig::address).toList();
    if (endpoints.isEmpty()) {
      throw invalid("no endpoints given");
    }
    if (deadline.isNegative() || deadline.isZero() || deadline.compareTo(DEADLINE_MAX) > 0) {
      throw invalid("the deadline must be above 0 and at most 1 h");
    }
    if (maxPending < 1) {
      throw invalid("at least one call must be allowed");
    }
  }

  /** The default settings: a deadline of 10 s and 65,536 pending calls. */
  public static ClientConfig of(List<String> endpoints) {
    return new ClientConfig(endpoints, DEADLINE_DEFAULT, PENDING_DEFAULT);
  }

  /** A copy with a different deadline. */
  public ClientConfig withDeadline(Duration changed) {
    return new ClientConfig(endpoints, changed, maxPending);
  }

  private static String address(String text) {
    try {
      return HostPort.parse(text).toString();
    } catch (IllegalArgumentException wrong) {
      throw invalid(String.valueOf(wrong.getMessage()));
    }
  }

  private static FlotillaException invalid(String message) {
    return new FlotillaException(FlotillaException.Code.INVALID_ARGUMENT, message);
  }
}
