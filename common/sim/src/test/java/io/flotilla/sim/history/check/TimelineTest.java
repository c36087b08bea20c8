package io.flotilla.sim.history.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.history.FaultLine;
import io.flotilla.sim.history.HistoryLine;
import io.flotilla.sim.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

final class TimelineTest {
  private static final long START = 8_123_456_789_012L;

  @Test
  void violationIsToldInSecondsWithItsSteps() {
    String text =
        explain(
            new FaultLine("restore\033[2J", at(7_000), OptionalLong.of(at(8_000))),
            new FaultLine("kill 2", at(2_000), OptionalLong.of(at(5_000))),
            Operation.get("r", "k", at(9_100)).read(Optional.empty(), at(9_250)),
            Operation.put("w", "k", "a", at(3_000)).done(at(3_004)),
            Operation.get("first", "other", at(0)).read(Optional.empty(), at(1)));

    assertThat(text)
        .contains(
            "seen at 9.250 s, after step 2 (restore<U+001B>[2J)",
            "[3.000 s .. 3.004 s, during step 1] client w: put \"a\" ok",
            "[9.100 s .. 9.250 s, after step 2] client r: get saw absent");
  }

  @Test
  void violationThatShowsFirstIsExplainedAlthoughAnotherKeyIsSmaller() {
    String text =
        explain(
            new FaultLine("restore", at(1_000), OptionalLong.of(at(2_000))),
            new FaultLine("wait", at(2_000), OptionalLong.of(at(8_000))),
            Operation.put("w", "cold", "a", at(0)).done(at(1)),
            Operation.put("w", "hot", "b", at(2)).done(at(3)),
            Operation.get("r", "hot", at(1_500)).read(Optional.empty(), at(1_501)),
            Operation.get("r", "hot", at(9_000)).read(Optional.empty(), at(9_001)),
            Operation.get("r", "cold", at(9_002)).read(Optional.empty(), at(9_003)));

    assertThat(text).contains("key \"hot\"", "seen at 1.501 s, during step 1 (restore)");
  }

  @Test
  void timesKeepTheDigitsThatOrderThem() {
    String text =
        explain(
            Operation.put("w", "k", "a", 100).done(250),
            Operation.get("r", "k", 300).read(Optional.empty(), 420));

    assertThat(text).contains("[0.000000200 s .. 0.000000320 s] client r").doesNotContain("step");
  }

  private static String explain(HistoryLine... lines) {
    return LinearizabilityChecker.check(List.of(lines), CheckBudget.DEFAULT).textOnTimeline();
  }

  private static long at(long millis) {
    return START + millis * 1_000_000;
  }
}
