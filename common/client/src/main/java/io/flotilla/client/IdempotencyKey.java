package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.KeyText;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.request.Requests;
import io.flotilla.client.request.Utf8;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Names one piece of work, so that its transaction takes effect once however often it is retried,
 * and from whichever process. Immutable.
 *
 * <pre>{@code
 * accounts.runAtomically(IdempotencyKey.of(paymentId), tx -> tx.increment("ada", 30));
 * }</pre>
 *
 * <p>The transaction reads and writes one more key, its <i>receipt</i>. That is an ordinary key
 * with a TTL: {@code idempotency/} and the id, for 24 hours, unless you choose otherwise. The
 * prefix of a typed store does not apply to it, so that the store's scans and watches do not see
 * it. An id must therefore be unique among all kinds of work with the same {@link #under prefix}.
 */
public final class IdempotencyKey {
  /** Stores nothing, and tells each retry that it has not done the work itself. */
  static final Codec<Boolean> DID_THE_WORK = Codec.of(any -> new byte[0], any -> false);

  /** Where receipts lie, unless {@link #under} says otherwise. */
  @Internal public static final String PREFIX_DEFAULT = "idempotency/";

  private static final Duration TTL_DEFAULT = Duration.ofHours(24);

  /** Begins a receipt's value. Without it, any key of the application would pass for a receipt. */
  private static final ByteString MARK = ByteString.copyFromUtf8("receipt:");

  private final String prefix;
  private final String id;
  private final Duration ttl;

  private IdempotencyKey(String prefix, String id, Duration ttl) {
    this.prefix = Objects.requireNonNull(prefix);
    this.id = id;
    this.ttl = Objects.requireNonNull(ttl);
  }

  /**
   * The key with this id, which must be the same in every retry. A {@code {tag}} in it places the
   * receipt in the shard of that tag.
   *
   * @throws FlotillaException INVALID_ARGUMENT if the id is blank
   */
  public static IdempotencyKey of(String id) {
    if (id.isBlank()) {
      throw Requests.invalid("an idempotency key needs an id");
    }
    return new IdempotencyKey(PREFIX_DEFAULT, id, TTL_DEFAULT);
  }

  /** The same with another prefix for the receipt, such as one that the user may read and write. */
  public IdempotencyKey under(String otherPrefix) {
    return new IdempotencyKey(otherPrefix, id, ttl);
  }

  /** The same with another TTL: 1 ms to 10 years. A retry after that time does the work again. */
  public IdempotencyKey keptFor(Duration otherTtl) {
    return new IdempotencyKey(prefix, id, otherTtl);
  }

  /** The key of the receipt. */
  public String receipt() {
    return prefix + id;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof IdempotencyKey key
        && receipt().equals(key.receipt())
        && ttl.equals(key.ttl);
  }

  @Override
  public int hashCode() {
    return Objects.hash(receipt(), ttl);
  }

  @Override
  public String toString() {
    return receipt();
  }

  /**
   * Runs {@code function} unless there is a receipt. The commit compares that read like any other,
   * so of two concurrent calls only one commits, and the other finds its receipt in the next run.
   *
   * <p>A function without writes leaves a receipt too. An earlier call whose outcome is unknown may
   * still be under way, and must not commit after this one has reported another result.
   */
  <T> CompletableFuture<T> runOnce(
      TransactionScope tx,
      Codec<T> results,
      Function<TransactionScope, ? extends CompletionStage<T>> function) {
    ByteString key = Utf8.encode(receipt());
    return tx.get(key)
        .thenCompose(
            found -> {
              if (found.isPresent()) {
                return CompletableFuture.completedFuture(resultIn(key, found.get(), results));
              }
              return function
                  .apply(tx)
                  .thenApply(
                      result -> {
                        // SAFETY receipts-commit-with-the-work: a retry would do the work again
                        tx.put(key, receiptOf(result, results), PutOptions.ttl(ttl));
                        return result;
                      });
            });
  }

  private static <T> ByteString receiptOf(T result, Codec<T> results) {
    try {
      return MARK.concat(results.encode(Objects.requireNonNull(result, "it is null")));
    } catch (Exception failure) {
      throw new FlotillaException(
          Code.INVALID_ARGUMENT,
          "the codec cannot write the function's result; nothing was changed: " + failure,
          failure);
    }
  }

  private static <T> T resultIn(ByteString key, ByteString receipt, Codec<T> results) {
    if (!receipt.startsWith(MARK)) {
      throw Requests.invalid(
          KeyText.quoted(key) + " exists and is no receipt; give idempotency keys another prefix");
    }
    try {
      return Objects.requireNonNull(
          results.decode(receipt.substring(MARK.size())), "the codec returned null");
    } catch (Exception failure) {
      throw new FlotillaException(
          Code.UNREADABLE,
          "the work was done before, but the codec cannot read its result in "
              + KeyText.quoted(key)
              + ": "
              + failure,
          failure);
    }
  }
}
