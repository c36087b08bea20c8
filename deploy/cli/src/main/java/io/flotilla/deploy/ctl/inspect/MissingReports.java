package io.flotilla.deploy.ctl.inspect;

import io.flotilla.base.text.Reasons;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.health.MonitorClient;
import java.util.List;

/** Explains why no node has given a report. */
public final class MissingReports {
  private MissingReports() {}

  /** A failed report has no cause, so the client is asked. It names a refused certificate. */
  public static String explain(List<String> endpoints, FlotillaClient client) {
    String fact = "no node responds at " + String.join(",", endpoints);
    try {
      var _ = Await.end(client.withDeadline(MonitorClient.TIMEOUT).admin().status());
      return fact;
    } catch (FlotillaException failure) {
      return fact + ": " + Reasons.of(failure);
    }
  }
}
