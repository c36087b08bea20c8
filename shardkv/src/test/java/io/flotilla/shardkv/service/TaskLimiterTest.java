package io.flotilla.shardkv.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.SimEventLoop;
import io.flotilla.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How many tasks run at a time, and in which order. */
final class TaskLimiterTest {
  private final Simulation simulation = new Simulation(1);
  private final SimEventLoop loop = simulation.node("node").loop("main");
  private final WaitingRoom room = new WaitingRoom(loop);
  private final TaskLimiter limiter = room.limiter(2, 3);
  private final List<Integer> begun = new ArrayList<>();
  private final List<Runnable> under = new ArrayList<>();

  @Test
  void aFewRunOthersWaitAndTheRestIsRefused() {
    List<Boolean> taken = new ArrayList<>();
    for (int i = 1; i <= 7; i++) {
      taken.add(add(i));
    }
    assertThat(taken).containsExactly(true, true, true, true, true, false, false);
    assertThat(begun).containsExactly(1, 2);
    assertThat(room.queued()).isEqualTo(3);
    while (!under.isEmpty()) {
      under.remove(0).run();
      simulation.runFor(1_000_000);
      assertThat(under).hasSizeLessThanOrEqualTo(2);
    }
    assertThat(begun).containsExactly(1, 2, 3, 4, 5);
    assertThat(add(8)).isTrue();
    assertThat(begun).endsWith(8);
  }

  @Test
  void aPauseDelaysWorkAndKeepsTheBound() {
    limiter.pause(10_000_000);
    assertThat(List.of(add(1), add(2), add(3), add(4))).containsExactly(true, true, true, false);
    simulation.runFor(9_000_000);
    assertThat(begun).isEmpty();

    simulation.runFor(2_000_000);

    assertThat(begun).containsExactly(1);
  }

  private boolean add(int number) {
    return limiter.add(
        over -> {
          begun.add(number);
          under.add(over);
        });
  }
}
