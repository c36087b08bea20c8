package io.flotilla.shardkv.redis.forward;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Alarm;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionLimits;
import io.flotilla.client.transaction.CallerIds;
import io.flotilla.internal.v1.CommitOffer;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.v1.OpId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Asks the origins of a transaction's batches whether it may commit. Owned by the loop. */
public final class Offer {
  /** The other commands of the key wait for a silent origin so long. */
  private static final long VOTE_NANOS_MAX = 500_000_000L;

  private final EventLoop loop;
  private final CallerIds.Held held;
  private final Runnable onVoted;
  private final Alarm timeout;
  private int unvoted;
  private int holders;

  private Offer(EventLoop loop, CallerIds.Held held, List<InboundBatch> batches, Runnable onVoted) {
    this.loop = loop;
    this.held = held;
    this.onVoted = onVoted;
    this.timeout = new Alarm(loop, () -> batches.forEach(InboundBatch::closeIfSilent));
    this.unvoted = batches.size();
    this.holders = batches.size();
    timeout.ringIn(VOTE_NANOS_MAX);
  }

  /**
   * Gives each origin the replies of its jobs, and waits for all votes.
   *
   * @param then gets the transaction with its id, or nothing if a batch is over
   */
  public static void make(
      EventLoop loop,
      CallerIds ids,
      Transaction transaction,
      Map<InboundBatch, List<Reply>> replies,
      Consumer<Optional<Transaction>> then) {
    List<InboundBatch> batches = List.copyOf(replies.keySet());
    if (!replies.entrySet().stream().allMatch(each -> each.getKey().fits(each.getValue()))) {
      then.accept(Optional.empty());
      return;
    }
    ByteString home =
        Collections.max(
            TransactionLimits.keys(transaction.request()), Comparator.comparingInt(KeySlot::slot));
    Optional<CallerIds.Held> held = ids.take(home);
    if (held.isEmpty()) {
      batches.forEach(InboundBatch::giveBack);
      then.accept(Optional.empty());
      return;
    }
    OpId id = held.get().id();
    Transaction named = new Transaction(transaction.request().toBuilder().setOp(id).build());
    Offer offer = new Offer(loop, held.get(), batches, () -> conclude(batches, named, then));
    replies.forEach((batch, own) -> batch.ask(offer, message(id, home, own)));
  }

  private static CommitOffer.Builder message(OpId id, ByteString home, List<Reply> replies) {
    return CommitOffer.newBuilder()
        .addAllReplies(replies.stream().map(ReplyCodec::encode).toList())
        .setSession(id.getSession())
        .setSeq(id.getSeq())
        .setFirstIncomplete(id.getFirstIncomplete())
        .setHome(home);
  }

  private static void conclude(
      List<InboundBatch> batches, Transaction named, Consumer<Optional<Transaction>> then) {
    // SAFETY redis-guests-commit-by-consent: an origin that has not accepted runs its jobs itself
    if (batches.stream().anyMatch(InboundBatch::isOver)) {
      then.accept(Optional.empty());
      return;
    }
    then.accept(Optional.of(named));
  }

  /** A batch has accepted, or is over. */
  void voted() {
    if (--unvoted == 0) {
      timeout.cancel();
      loop.execute(onVoted);
    }
  }

  /** A batch's origin will not ask for the outcome. */
  void release() {
    if (--holders == 0) {
      held.release().run();
    }
  }
}
