package io.flotilla.deploy.ctl.recovery;

import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.text.Printable;
import io.flotilla.base.text.Reasons;
import io.flotilla.base.tls.Tls;
import io.flotilla.base.tls.TlsFileException;
import io.flotilla.base.tls.TlsFiles;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.command.Await;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.deploy.health.StandbyComparison;
import io.flotilla.deploy.health.StandbyComparison.Finding;
import io.flotilla.deploy.health.StandbyComparison.Weight;
import io.flotilla.deploy.view.SiteStatus;
import io.flotilla.v1.SiteRecord.Lapse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/**
 * Tells the operator of a recovery what the standbys have. It asks the nodes and the standbys, so
 * it needs no controller, and it changes nothing.
 */
final class StandbyAdvice {
  private static final String UNKNOWN =
      "no reachable node knows of a standby; if there is one, it may be ahead of the"
          + " surviving replicas, and --standby compares both";
  private static final String UNASKED =
      "no node has reported, so no standby was compared; if there is one, it may be ahead,"
          + " so run this again with a node's certificate before you recover anything";

  @Option(
      names = "--standby",
      split = ",",
      paramLabel = "HOST:PORT",
      description =
          "Standby to compare the surviving replicas with (default: all standbys on record).")
  private List<String> named = new ArrayList<>();

  @Option(
      names = "--standby-tls",
      split = ",",
      paramLabel = "FILE",
      description =
          "The standby's CA, your certificate and your key, comma-separated (default: the"
              + " credentials for this cluster).")
  private List<Path> files = new ArrayList<>();

  /**
   * The sentences for the cluster at {@code own}; none while all its data groups have a majority.
   */
  List<String> ask(ClientConfig own) {
    Tls tls = tls(own);
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, own.tls())) {
      MonitorClient monitor = new MonitorClient(rpc, MonitorClient.TIMEOUT);
      NodeReports reports = Await.end(monitor.reports(own.endpoints()));
      if (reports.byNode().isEmpty() && own.tls().isEnabled()) {
        return List.of(UNASKED);
      }
      ClusterHealth health = new ClusterHealth(reports);
      if (!health.hasLostGroup()) {
        return List.of();
      }
      StandbyComparison comparison =
          new StandbyComparison(reports, Await.end(monitor.replicas(reports)).values());
      if (!named.isEmpty()) {
        return StandbyComparison.sentences(
            List.of(compare(comparison, named, tls, own.deadline())));
      }
      List<Finding> findings = new ArrayList<>();
      for (SiteStatus site :
          SiteStatus.of(reports.sites().orElse(List.of()), Optional.empty(), Instant.now())) {
        if (site.isStandby() && site.note().getLapse() != Lapse.DEMOTED) {
          findings.add(
              Finding.of(
                  Weight.NOTHING,
                  site.name() + " may have writes that the surviving replicas lack"));
          findings.add(compare(comparison, site.note().getEndpointsList(), tls, own.deadline()));
        }
      }
      // A replica of a controller without a majority may have missed the record of a standby.
      boolean isRecordCurrent = health.hasController() && reports.sites().isPresent();
      return findings.isEmpty() && !isRecordCurrent
          ? List.of(UNKNOWN)
          : StandbyComparison.sentences(findings);
    }
  }

  private static Finding compare(
      StandbyComparison comparison, List<String> endpoints, Tls tls, Duration deadline) {
    String where = Printable.of(String.join(",", endpoints));
    try (FlotillaClient client =
        FlotillaClient.connect(
            ClientConfig.of(endpoints).withTls(tls).withDeadline(deadline).withoutFollowing())) {
      return comparison.with(where, Await.end(client.reservations().first()));
    } catch (FlotillaException | IllegalArgumentException failure) {
      return Finding.of(
          Weight.UNKNOWN,
          "the standby at " + where + " cannot be compared (" + Reasons.of(failure) + ")",
          "give --standby and --standby-tls, or see what it has with: flotilla ctl promote --dry-run --endpoints "
              + where);
    }
  }

  private Tls tls(ClientConfig own) {
    if (files.isEmpty()) {
      return own.tls();
    }
    if (files.size() != 3) {
      throw CommandFailure.usage(
          "--standby-tls takes three files, as in ca.crt,admin.crt,admin.key");
    }
    try {
      return Tls.forClient(new TlsFiles(files.get(0), files.get(1), files.get(2)));
    } catch (TlsFileException unusable) {
      throw CommandFailure.usage("--standby-tls: %s", Reasons.of(unusable));
    }
  }
}
