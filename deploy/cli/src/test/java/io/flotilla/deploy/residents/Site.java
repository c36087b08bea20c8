package io.flotilla.deploy.residents;

import io.flotilla.client.FlotillaClient;
import io.flotilla.deploy.health.ClusterHealth;
import java.time.Duration;
import java.util.function.Function;

/** A cluster on which residents can live: a simulated one, or real servers. */
interface Site {
  /** So long that no call of a resident has an unknown outcome. */
  Duration DEADLINE = Duration.ofMinutes(1);

  /** A watch looks for its next change until the deadline, and only then gives up. */
  Duration WAIT = DEADLINE.multipliedBy(3);

  /** Starts the client of an application. */
  FlotillaClient connect();

  /** A client that stays at this cluster, whatever its role. */
  FlotillaClient operator();

  /** Runs a step of the application that has this client, and returns its result. */
  <T> T visit(FlotillaClient client, Function<Home, T> step);

  /** The verdict that the nodes' reports give now. */
  ClusterHealth health();

  /** Lets time pass. */
  void pass(Duration time);
}
