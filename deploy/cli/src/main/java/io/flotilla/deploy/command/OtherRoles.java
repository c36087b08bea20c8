package io.flotilla.deploy.command;

import io.flotilla.base.tls.Tls;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.reserve.Reservations;
import io.flotilla.deploy.health.MonitorClient;
import io.flotilla.v1.ReservationResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Asks other clusters for the reservation of their shard 0, with this command's login. */
public record OtherRoles(Tls tls) {
  /**
   * Asks all at once, and leaves out those that are silent or do not accept the login.
   *
   * @param endpoints by the id of each cluster
   * @param question {@link Reservations#role}, or {@link Reservations#first}, which shows more
   */
  public Map<String, ReservationResponse> ask(
      Map<String, List<String>> endpoints,
      Function<Reservations, CompletableFuture<ReservationResponse>> question) {
    List<FlotillaClient> clients = new ArrayList<>();
    try {
      Map<String, CompletableFuture<ReservationResponse>> calls = new TreeMap<>();
      endpoints.forEach((id, its) ->
          connect(its)
              .ifPresent(client -> {
                clients.add(client);
                calls.put(id, question.apply(client.reservations()));
              }));
      Map<String, ReservationResponse> roles = new TreeMap<>();
      calls.forEach((id, call) -> answerOf(call).ifPresent(role -> roles.put(id, role)));
      return roles;
    } finally {
      clients.forEach(FlotillaClient::close);
    }
  }

  /** The result of a call; empty if it fails. */
  static <T> Optional<T> answerOf(CompletableFuture<T> call) {
    return Await.end(call.handle((answer, _) -> Optional.ofNullable(answer)));
  }

  private Optional<FlotillaClient> connect(List<String> endpoints) {
    try {
      return Optional.of(
          FlotillaClient.connect(
              ClientConfig.of(endpoints)
                  .withTls(tls)
                  .withDeadline(MonitorClient.TIMEOUT)
                  .withoutFollowing()));
    } catch (FlotillaException noUsableEndpoints) {
      return Optional.empty();
    }
  }
}
