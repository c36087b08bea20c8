package io.flotilla.client.atomically;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.runtime.CallerLoop;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The stages of a run whose function and reads are on different threads. */
@Tag("process")
final class RunStagesTest {
  private static final int ROUNDS = 100;
  private static final int STAGES_MAX = 200;

  @Test
  void runEndsAlthoughItsReadCompletesWhileAStageIsAdded() throws InterruptedException {
    for (int round = 0; round < ROUNDS; round++) {
      RunStages stages = new RunStages(new CallerLoop());
      CompletableFuture<String> read = stages.newRead(() -> {});
      CompletableFuture<Void> ready = new CompletableFuture<>();
      AtomicBoolean isAdding = new AtomicBoolean();
      Thread delivery =
          new Thread(() -> {
            ready.complete(null);
            while (!isAdding.get()) {
              Thread.onSpinWait();
            }
            read.complete("value");
          });
      delivery.start();
      ready.join();

      for (int added = 0; added < STAGES_MAX && !read.isDone(); added++) {
        var unused = read.thenCompose(CompletableFuture::completedFuture);
        isAdding.set(true);
      }
      delivery.join();
      stages.leave();

      assertThat(stages.ended()).as("round %d", round).succeedsWithin(Duration.ofSeconds(20));
    }
  }
}
