package io.flotilla.bench.load;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The load behind the JMH benchmarks counts each answer once, and hides no failure. */
final class EndlessLoadTest {
  private final Queue<CompletableFuture<Optional<ByteString>>> gets = new ArrayDeque<>();
  private final EndlessLoad load =
      new EndlessLoad(new HeldGets(), LoadConfig.of(Workload.GET, 4, 1));

  @Test
  void eachAnswerStartsTheNextOperation() {
    answer(10);

    assertThat(gets).hasSize(4);
  }

  @Test
  void onlyTheAnswersAfterASkipCount() throws InterruptedException {
    answer(5);
    load.skipAnswers();
    answer(2);
    load.awaitAnswer();
    load.awaitAnswer();

    Thread.currentThread().interrupt();
    assertThatThrownBy(load::awaitAnswer).isInstanceOf(InterruptedException.class);
  }

  @Test
  void oneFailureEndsTheLoadAndFailsItsCaller() {
    gets.remove().completeExceptionally(new IllegalStateException("no leader"));
    answer(3);
    load.skipAnswers();

    assertThat(gets).isEmpty();
    assertThatThrownBy(load::awaitAnswer).hasMessageContaining("no leader");
    assertThatThrownBy(load::close).hasMessageContaining("no leader");
  }

  @Test
  void anIntervalWhoseKeysWereDeletedFailsItsCaller() {
    answer(1_000);
    load.skipAnswers();
    answer(1);
    gets.remove().complete(Optional.empty());

    assertThatThrownBy(load::skipAnswers)
        .hasMessageContaining("50 % of the operations found no key");
  }

  private void answer(int count) {
    for (int i = 0; i < count; i++) {
      gets.remove().complete(Optional.of(ByteString.EMPTY));
    }
  }

  private final class HeldGets implements Target {
    @Override
    public CompletableFuture<Optional<ByteString>> get(ByteString key) {
      CompletableFuture<Optional<ByteString>> get = new CompletableFuture<>();
      gets.add(get);
      return get;
    }

    @Override
    public CompletableFuture<Void> put(ByteString key, ByteString value) {
      return completedFuture(null);
    }
  }
}
