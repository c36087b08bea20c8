package io.flotilla.deploy.ctl;

import io.flotilla.base.FeatureLevel;
import io.flotilla.base.grpc.GrpcRpc;
import io.flotilla.base.grpc.RpcLimits;
import io.flotilla.base.text.Printable;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.command.Shell;
import io.flotilla.deploy.health.Checkup;
import io.flotilla.deploy.health.ClusterHealth;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.deploy.health.NodeReports;
import io.flotilla.deploy.health.Problem;
import io.flotilla.deploy.view.JsonText;
import io.flotilla.deploy.view.ReservedStatus;
import io.flotilla.internal.v1.StandbyState;
import io.flotilla.v1.NodesResponse;
import io.flotilla.v1.PlacementResponse;
import io.flotilla.v1.ReservationResponse;
import io.flotilla.v1.StatusResponse;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Command;

/** What needs an operator. It asks the nodes, and needs no leader. */
@Command(
    name = "health",
    header = "Show what needs attention, and how to mend it.",
    description =
        "One line on the cluster, then its problems in the order of urgency, each with its remedy."
            + " It covers nodes, groups, space, certificates, backups, the archive, other sites,"
            + " placement and upgrades. The exit code is 0 if there are only notes, 1 if something"
            + " needs attention, and 3 if the cluster does not serve.")
final class HealthCommand extends ListingCommand {
  HealthCommand(Shell shell) {
    super(shell);
  }

  @Override
  protected int run(FlotillaClient client) throws IOException {
    Checkup checkup;
    try (GrpcRpc rpc = new GrpcRpc(RpcLimits.DEFAULT, tls())) {
      checkup = examine(client, reports(new MonitorClient(rpc, timeout().dividedBy(2))));
    }
    if (isJson()) {
      JsonText.print(shell().out(), checkup);
    } else {
      shell().out().println(checkup.line());
      for (Problem problem : checkup.problems()) {
        shell().out().println(problem.urgency().label() + ": " + Printable.of(problem.text()));
        shell().out().println("  " + problem.remedy());
      }
    }
    return switch (checkup.status()) {
      case OK -> Exit.DONE;
      case DEGRADED -> Exit.NO;
      case UNAVAILABLE -> Exit.UNAVAILABLE;
    };
  }

  private Checkup examine(FlotillaClient client, NodeReports reports) {
    ClusterHealth health = new ClusterHealth(reports);
    boolean serves = health.status() != ClusterHealth.Status.UNAVAILABLE;
    CompletableFuture<ReservationResponse> role =
        client.withDeadline(serves ? timeout() : MonitorClient.TIMEOUT).reservations().first();
    Optional<Checkup.Controller> controller =
        health.hasController() ? askController(client) : Optional.empty();
    boolean hasNoRoles =
        controller.filter(got -> got.status().getFeatureLevel() < FeatureLevel.FOURTH).isPresent();
    Optional<ReservationResponse> own =
        hasNoRoles ? Optional.of(ReservationResponse.getDefaultInstance()) : answerOf(role);
    return new Checkup(reports, controller, own, own.flatMap(this::askPrimary), Instant.now());
  }

  /** Only the primary knows that a switch-over has demoted it. It may not accept this login. */
  private Optional<ReservationResponse> askPrimary(ReservationResponse own) {
    List<String> primary =
        ReservedStatus.of(own, Instant.now())
            .flatMap(ReservedStatus::standby)
            .<List<String>>map(StandbyState::getPrimaryEndpointsList)
            .orElse(List.of());
    if (primary.isEmpty()) {
      return Optional.empty();
    }
    ClientConfig config =
        ClientConfig.of(primary)
            .withTls(tls())
            .withDeadline(MonitorClient.TIMEOUT)
            .withoutFollowing();
    try (FlotillaClient client = FlotillaClient.connect(config)) {
      return answerOf(client.reservations().role());
    }
  }

  private Optional<Checkup.Controller> askController(FlotillaClient client) {
    CompletableFuture<StatusResponse> status = client.admin().status();
    CompletableFuture<NodesResponse> nodes = client.admin().nodes();
    CompletableFuture<PlacementResponse> placement = client.admin().placement();
    return answerOf(
        CompletableFuture.allOf(status, nodes, placement)
            .thenApply(
                all -> new Checkup.Controller(status.join(), nodes.join(), placement.join())));
  }

  private <T> Optional<T> answerOf(CompletableFuture<T> call) {
    return await(call.handle((answer, failure) -> Optional.ofNullable(answer)));
  }
}
