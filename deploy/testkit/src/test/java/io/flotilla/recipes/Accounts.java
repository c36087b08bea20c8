package io.flotilla.recipes;

import io.flotilla.client.IdempotencyKey;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.PutOptions;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Tx;

/** Transfers between accounts in any shards, without overdrafts. */
record Accounts(KeyValueStore store) {
  void deposit(String account, long amount) {
    numbers().increment(key(account), amount);
  }

  long balance(String account) {
    return numbers().get(key(account)).orElse(0L);
  }

  /**
   * Returns false if {@code from} has too little. After {@code UNKNOWN_OUTCOME} or a crash, call it
   * again with the same {@code id}: it then returns the first result, and moves nothing twice.
   */
  boolean transfer(String id, String from, String to, long amount) {
    if (amount <= 0 || from.equals(to)) {
      throw new IllegalArgumentException("a transfer needs two accounts and a positive amount");
    }
    IdempotencyKey once = IdempotencyKey.of("transfer/" + id);
    return numbers().atomically(once, Codec.BOOLEAN, tx -> move(tx, from, to, amount));
  }

  private static boolean move(Tx<String, Long> tx, String from, String to, long amount) {
    long available = tx.get(key(from)).orElse(0L);
    if (available < amount) {
      return false;
    }
    tx.put(key(from), available - amount, PutOptions.keepLifetime());
    tx.increment(key(to), amount);
    return true;
  }

  private BlockingStore<String, Long> numbers() {
    return store.blocking().typed("", Codec.TEXT, Codec.LONG);
  }

  private static String key(String account) {
    return "account/" + account;
  }
}
