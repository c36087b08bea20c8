package io.flotilla.recipes;

import static com.google.protobuf.ByteString.copyFromUtf8;

import io.flotilla.client.KeyValueStore;
import io.flotilla.client.TransactionScope;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Transfers between accounts in any shards, without overdrafts. */
record Accounts(KeyValueStore store) {
  void deposit(String account, long amount) {
    store.increment(copyFromUtf8(key(account)), amount).join();
  }

  long balance(String account) {
    return number(store.get(key(account)).join());
  }

  /**
   * Returns false if {@code from} has too little. After {@code UNKNOWN_OUTCOME} or a crash, call it
   * again with the same {@code id}: the receipt prevents a second transfer.
   */
  boolean transfer(String id, String from, String to, long amount) {
    if (amount <= 0 || from.equals(to)) {
      throw new IllegalArgumentException("a transfer needs two accounts and a positive amount");
    }
    String receipt = "receipt/" + id;
    return store
        .atomically(
            tx ->
                tx.get(receipt)
                    .thenCompose(
                        done ->
                            done.isPresent()
                                ? CompletableFuture.completedFuture(true)
                                : move(tx, receipt, key(from), key(to), amount)))
        .join();
  }

  private static CompletableFuture<Boolean> move(
      TransactionScope tx, String receipt, String from, String to, long amount) {
    return tx.get(from)
        .thenCombine(
            tx.get(to),
            (source, destination) -> {
              if (number(source) < amount) {
                return false;
              }
              tx.put(from, Long.toString(number(source) - amount));
              tx.put(to, Long.toString(Math.addExact(number(destination), amount)));
              tx.put(receipt, Long.toString(amount));
              return true;
            });
  }

  private static String key(String account) {
    return "account/" + account;
  }

  private static long number(Optional<String> value) {
    return value.map(Long::parseLong).orElse(0L);
  }
}
