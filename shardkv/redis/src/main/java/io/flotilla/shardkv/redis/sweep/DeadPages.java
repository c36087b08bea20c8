package io.flotilla.shardkv.redis.sweep;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.atomically.KeyPriorities;
import io.flotilla.client.request.Requests;
import io.flotilla.v1.Compare;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.Outcome;
import io.flotilla.v1.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Removes pages of one id, in a transaction that finds that their head does not name the id, and
 * that nobody claims it. Nothing can name such an id again.
 *
 * @param pages of one head and id, without the claim
 */
public record DeadPages(FlotillaClient client, List<PageKey> pages) {
  /**
   * Completes with whether they are gone.
   *
   * @param priority a random number but 0
   */
  public CompletableFuture<Boolean> remove(long priority) {
    return attempt(priorities(0))
        .thenCompose(
            isDone ->
                isDone ? CompletableFuture.completedFuture(true) : inTurn(priorities(priority)));
  }

  /** The key may be a busy queue again, whose version never stays for a whole round. */
  private CompletableFuture<Boolean> inTurn(KeyPriorities priorities) {
    return priorities
        .take(List.of(pages.get(0).head()), 0, () -> false)
        .thenCompose(any -> attempt(priorities))
        .whenComplete((isDone, failure) -> priorities.end());
  }

  private CompletableFuture<Boolean> attempt(KeyPriorities priorities) {
    ByteString key = pages.get(0).head();
    return client
        .call(key, () -> Requests.get(key, ReadLevel.LINEARIZABLE), Outcome::getGet)
        .thenCompose(head -> removeUnlessNamed(head, priorities));
  }

  private CompletableFuture<Boolean> removeUnlessNamed(GetResponse head, KeyPriorities priorities) {
    PageKey page = pages.get(0);
    // SAFETY redis-named-pages-stay: the head may have arrived since the sweep looked
    if (head.getCollection() && CollectionRows.idOf(head.getValue()) == page.id()) {
      return CompletableFuture.completedFuture(false);
    }
    List<Compare> proof = new ArrayList<>();
    // SAFETY redis-sweeps-compare-the-head: it may arrive before the pages are deleted
    proof.add(Transaction.version(page.head(), head.getVersion()));
    // SAFETY redis-sweeps-spare-claimed-pages: their writer would publish a head without them
    proof.add(Transaction.absent(page.claim().bytes()));
    List<Write> deletes = pages.stream().map(PageWrites::delete).toList();
    return client
        .transact(priorities.pass(Transaction.when(proof).then(deletes)))
        .thenApply(TransactionResult::succeeded);
  }

  private KeyPriorities priorities(long id) {
    return new KeyPriorities(client, client::groupOf, id);
  }
}
