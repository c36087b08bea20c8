package io.flotilla.bench.drill.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.sim.history.Operation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class FinalReadsTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final FinalReads reads = new FinalReads(List.of("a", "b"), 0);

  @Test
  void keyThatCouldNotBeReadIsReadAgain() {
    assertThat(reads.next(0)).contains("a");
    reads.ended(read("a").failed(SECOND), SECOND);
    assertThat(reads.next(SECOND)).contains("b");
    assertThat(reads.next(SECOND)).contains("a");
    reads.ended(read("a").read(Optional.empty(), SECOND), SECOND);
    reads.ended(read("b").read(Optional.empty(), SECOND), SECOND);
    assertThat(reads.next(SECOND)).isEmpty();
    assertThat(reads.unread()).isZero();
  }

  @Test
  void slowResponsesKeepTheReadsGoing() {
    for (long now : List.of(59 * SECOND, 118 * SECOND)) {
      String key = reads.next(now).orElseThrow();
      reads.ended(read(key).read(Optional.empty(), now), now);
    }
    assertThat(reads.unread()).isZero();
  }

  @Test
  void readsEndAfterAMinuteWithoutSuccess() {
    String key = reads.next(0).orElseThrow();
    reads.ended(read(key).failed(60 * SECOND), 60 * SECOND);
    assertThat(reads.next(60 * SECOND)).isEmpty();
    assertThat(reads.unread()).isEqualTo(2);
  }

  private static Operation read(String key) {
    return Operation.get("client", key, 0);
  }
}
