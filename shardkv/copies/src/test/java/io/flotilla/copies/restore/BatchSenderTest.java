package io.flotilla.copies.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.copies.DirectSeams;
import io.flotilla.copies.ProgressCounter;
import io.flotilla.copies.line.JsonLine;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A restore sends a batch only when it knows that the one before is stored. */
final class BatchSenderTest {
  private static final ByteString KEY = ByteString.copyFromUtf8("k");
  private static final ByteString FULL_BATCH = ByteString.copyFrom(new byte[512 << 10]);

  @Test
  void nothingFollowsABatchThatMayStillArrive() {
    DirectSeams seams = new DirectSeams();
    FirstUnanswered cluster = new FirstUnanswered();
    BatchSender batches = new BatchSender(seams, cluster, new ProgressCounter(seams, "records"));

    batches.add(new JsonLine.Change(KEY, Optional.of(FULL_BATCH), 0));
    batches.add(new JsonLine.Change(KEY, Optional.empty(), 0));

    assertThatThrownBy(batches::finish).hasMessageContaining("no answer");
    assertThat(cluster.writes).isOne();
  }

  private static final class FirstUnanswered implements Destination {
    int writes;

    @Override
    public CompletableFuture<?> write(Collection<JsonLine.Change> changes) {
      return ++writes == 1
          ? CompletableFuture.failedFuture(
              new FlotillaException(FlotillaException.Code.UNAVAILABLE, "no answer"))
          : CompletableFuture.completedFuture(true);
    }

    @Override
    public void complete() {}

    @Override
    public String unfinished() {
      return "";
    }
  }
}
