package io.flotilla.bench.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Target;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Stores take turns, and no failed call goes unnoticed. */
@Tag("process")
@EnabledOnOs(OS.LINUX)
final class DriverTest {
  private static final Load GETS = Load.GET_ONE.over(3, 8);

  private final Driver driver = new Driver(3, 0.05);
  private final List<String> turns = new ArrayList<>();

  @Test
  void storesWarmUpAndThenTakeTurnsInAlternatingOrder() throws Exception {
    Store first = store("a", call -> false);
    Store second = store("b", call -> false);

    Results results = driver.compare(Driver.trials(List.of(first, second), List.of(GETS)));

    // Warm-ups a b, then the rounds a b, b a and a b.
    assertThat(turns).containsExactly("a", "b", "a", "b", "a", "b");
    assertThat(results.of(first, GETS).reports()).hasSize(3);
    assertThat(results.of(second, GETS).reports()).hasSize(3);
  }

  @Test
  void oneFailedCallFailsTheComparisonEvenBeforeTheRounds() {
    for (int failing : new int[] {1, GETS.keys() + 1}) {
      Store store = store("a", call -> call == failing);

      assertThatThrownBy(() -> driver.compare(List.of(new Driver.Trial(store, GETS))))
          .hasMessageContaining("refused");
    }
  }

  @Test
  void aStoreThatFailsInASurveyLosesOnlyItsOwnFigures() {
    Store broken = store("a", call -> true);
    Store sound = store("b", call -> false);
    Driver once = new Driver(1, 0.05);
    Results results = once.survey(Driver.trials(List.of(broken, sound), List.of(GETS)), 1, 1);
    assertThat(results.of(sound, GETS).rate()).isPositive();
    assertThat(Text.of(results.of(broken, GETS).rate())).isEqualTo("n/a");
    assertThat(once.hasGaps()).isTrue();
    assertThat(once.takeRemarks()).contains("The warm-up of a failed.");
  }

  @Test
  void aFailedEventFailsTheLoadBesideIt() {
    Driver.Event event =
        () -> {
          throw new IOException("the move is stuck");
        };

    assertThatThrownBy(() -> driver.during(event, store("a", call -> false), GETS))
        .hasRootCauseMessage("the move is stuck");
  }

  @Test
  void theMedianIgnoresAnOutlier() {
    assertThat(Turns.median(List.of(900, 1, 2), each -> each)).isEqualTo(2);
    assertThat(Turns.median(List.of(900, 1, 2, 4), each -> each)).isEqualTo(3);
  }

  @Test
  void theCompilersOfARealJvmAreFound() throws IOException {
    assertThat(Linux.compilerSeconds(List.of(ProcessHandle.current()))).isPositive();
  }

  private Store store(String name, IntPredicate fails) {
    Target client =
        new Target() {
          private int calls;

          @Override
          public CompletableFuture<Optional<ByteString>> get(ByteString key) {
            return put(key, key).thenApply(done -> Optional.empty());
          }

          @Override
          public CompletableFuture<Void> put(ByteString key, ByteString value) {
            if (turns.isEmpty() || !turns.get(turns.size() - 1).equals(name)) {
              turns.add(name);
            }
            return fails.test(++calls)
                ? CompletableFuture.failedFuture(new IOException("refused"))
                : CompletableFuture.completedFuture(null);
          }
        };
    return new Store(name, List.of(), List.of(client));
  }
}
