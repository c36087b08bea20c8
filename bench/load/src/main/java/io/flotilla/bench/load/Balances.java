package io.flotilla.bench.load;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import io.flotilla.client.VersionedValue;
import io.flotilla.v1.Compare;
import io.flotilla.v1.Write;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The values of the transfer workload, such as {@code $-3}. Any other value counts as 0. */
final class Balances {
  private static final ByteString SIGN = ByteString.copyFromUtf8("$");
  private static final int CONFLICTS_MAX = 1_000;

  private Balances() {}

  static ByteString plus(Optional<ByteString> value, long amount) {
    long balance =
        value
            .filter(text -> text.startsWith(SIGN))
            .map(text -> Long.parseLong(text.substring(1).toStringUtf8()))
            .orElse(0L);
    return ByteString.copyFromUtf8("$" + (balance + amount));
  }

  /** Reads both accounts in one transaction, and writes them in another if they are unchanged. */
  static CompletableFuture<Void> transfer(
      Target target, ByteString from, ByteString to, int conflicts) {
    if (conflicts == CONFLICTS_MAX) {
      return CompletableFuture.failedFuture(
          new FlotillaException(FlotillaException.Code.BUSY, "too many conflicts"));
    }
    return target
        .transact(Transaction.always().read(from, to))
        .thenCompose(read ->
            target.transact(
                Transaction.when(unchanged(read, from), unchanged(read, to))
                    .then(add(read, from, -1), add(read, to, 1))))
        .thenCompose(result ->
            result.succeeded()
                ? CompletableFuture.completedFuture(null)
                : transfer(target, from, to, conflicts + 1));
  }

  private static Compare unchanged(TransactionResult read, ByteString key) {
    return Transaction.version(key, read.get(key).map(VersionedValue::version).orElse(0L));
  }

  private static Write add(TransactionResult read, ByteString key, long amount) {
    return Transaction.put(key, plus(read.get(key).map(VersionedValue::value), amount));
  }
}
