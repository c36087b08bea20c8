package io.flotilla.bench.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.history.OpStatus;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PauseTest {
  private static final long MILLI = 1_000_000;

  private final List<OperationTiming> calls = new ArrayList<>();

  @Test
  void outageCountsThroughItsFailedCallsWhileOtherShardsServe() {
    write(3, 30_060, 40_000, OpStatus.OK);
    write(3, 0, 10_000, OpStatus.UNKNOWN);
    write(3, 20_040, 30_040, OpStatus.FAIL);
    write(3, 10_020, 20_020, OpStatus.FAIL);
    write(4, 15_000, 15_001, OpStatus.OK);
    assertThat(Pause.longest(calls)).isEqualTo(new Pause(3, 0, 40_000 * MILLI));
  }

  @Test
  void timeInWhichNobodyAsksIsNoPause() {
    write(3, 0, 1, OpStatus.OK);
    write(3, 30_000, 30_005, OpStatus.FAIL);
    write(3, 60_000, 60_001, OpStatus.OK);
    assertThat(Pause.longest(calls).millis()).isEqualTo(5);
  }

  @Test
  void readsDoNotHideRefusedWrites() {
    for (long at = 0; at <= 5_000; at += 100) {
      write(3, at, at + 1, OpStatus.FAIL);
      calls.add(new OperationTiming(3, (at + 2) * MILLI, (at + 3) * MILLI, OpStatus.OK, true));
    }
    assertThat(Pause.longest(calls).millis()).isEqualTo(5_001);
  }

  @Test
  void acknowledgementEndsThePause() {
    write(3, 0, 100, OpStatus.FAIL);
    write(3, 110, 120, OpStatus.OK);
    write(3, 130, 230, OpStatus.FAIL);
    assertThat(Pause.longest(calls).millis()).isEqualTo(120);
  }

  private void write(int shard, long from, long to, OpStatus status) {
    calls.add(new OperationTiming(shard, from * MILLI, to * MILLI, status, false));
  }
}
