package io.flotilla.shardkv.redis.commit;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Transaction;
import io.flotilla.client.handoff.Futures;
import io.flotilla.shardkv.redis.rows.PagePlan;
import io.flotilla.shardkv.redis.rows.PagePlan.Stage;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Writes the pages that go ahead of their heads. None of this has a visible effect. */
final class StagedWrites {
  /** A larger page is a batch of its own. */
  private static final int BATCH_BYTES_MAX = 256 << 10;

  private static final int BATCH_WRITES_MAX = 512;

  private StagedWrites() {}

  /** Completes with false if a guard was lost. */
  static CompletableFuture<Boolean> start(FlotillaClient client, List<Stage> stages) {
    return Futures.all(
            stages.stream().map(stage -> send(client, batches(stage).iterator())).toList())
        .thenApply(results -> !results.contains(false));
  }

  /** The first transaction writes the guard, and the others need it. */
  static List<Transaction> batches(Stage stage) {
    List<Transaction> batches = new ArrayList<>();
    Transaction condition = Transaction.always();
    List<Write> batch = new ArrayList<>(List.of(stage.guard()));
    int bytes = PagePlan.bytesOf(stage.guard());
    for (Write page : stage.pages()) {
      if (bytes + PagePlan.bytesOf(page) > BATCH_BYTES_MAX || batch.size() == BATCH_WRITES_MAX) {
        batches.add(condition.then(batch));
        // A page that arrived after its note was cleared would stay for good.
        condition = Transaction.when(stage.isGuarded());
        batch.clear();
        bytes = 0;
      }
      batch.add(page);
      bytes += PagePlan.bytesOf(page);
    }
    batches.add(condition.then(batch));
    return batches;
  }

  private static CompletableFuture<Boolean> send(
      FlotillaClient client, Iterator<Transaction> batches) {
    return client
        .transact(batches.next())
        .thenCompose(
            result ->
                result.succeeded() && batches.hasNext()
                    ? send(client, batches)
                    : CompletableFuture.completedFuture(result.succeeded()));
  }
}
