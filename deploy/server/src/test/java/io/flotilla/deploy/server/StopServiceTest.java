package io.flotilla.deploy.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.internal.v1.ReserveStopRequest;
import io.flotilla.raft.fitness.StopCheck;
import io.flotilla.sim.Simulation;
import org.junit.jupiter.api.Test;

final class StopServiceTest {
  private final Simulation simulation = new Simulation(1);
  private final StopService stops = new StopService(simulation.node("node").loop("main"));

  @Test
  void oneCallerHoldsAReservationUntilItRunsOut() {
    assertThat(reserve(7)).isTrue();
    simulation.runFor(StopCheck.RESERVATION.toNanos() / 2);
    assertThat(reserve(8)).isFalse();
    simulation.runFor(StopCheck.RESERVATION.toNanos() * 2 / 3);
    assertThat(stops.isReserved()).isFalse();
    assertThat(reserve(8)).isTrue();
  }

  @Test
  void aCallerThatGivesWayCancelsOnlyItsOwnReservation() {
    reserve(7);
    stops.reserve(ReserveStopRequest.newBuilder().setHolder(8).setCancel(true).build());
    assertThat(stops.isReserved()).isTrue();
    stops.reserve(ReserveStopRequest.newBuilder().setCancel(true).build());
    assertThat(stops.isReserved()).isFalse();
  }

  private boolean reserve(long holder) {
    return stops.reserve(ReserveStopRequest.newBuilder().setHolder(holder).build()).getHeld();
  }
}
