package io.flotilla.deploy.server.os;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Who is told of unused cores. */
final class CoresTest {
  @Test
  void aLargeMachineWithFewNodesGetsTheCount() {
    assertThat(new Cores(16, 1, false).advice(1).orElseThrow()).contains("2 of 16", "up to 12");
    assertThat(new Cores(16, 0, false).advice(3)).isPresent();
    assertThat(new Cores(64, 2, false).advice(1).orElseThrow()).contains("up to 24");
  }

  @Test
  void aSmallOrSharedMachineGetsNoAdvice() {
    assertThat(new Cores(4, 1, false).advice(1)).isEmpty();
    assertThat(new Cores(16, 1, false).advice(4)).isEmpty();
    assertThat(new Cores(16, 4, false).advice(1)).isEmpty();
    assertThat(new Cores(64, 1, true).advice(1)).isEmpty();
  }

  @Test
  void theChoiceOfSetupNeverGetsAdvice() {
    for (int cores = 1; cores <= 512; cores++) {
      assertThat(new Cores(cores, 1, false).advice(Cores.nodesFor(cores))).isEmpty();
    }
  }
}
