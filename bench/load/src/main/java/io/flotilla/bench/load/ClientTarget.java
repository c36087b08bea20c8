package io.flotilla.bench.load;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeySlot;
import io.flotilla.base.shard.ShardMap;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.Transaction;
import io.flotilla.client.TransactionResult;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;

/**
 * A cluster called through the client library.
 *
 * @param client closed by the caller
 */
record ClientTarget(FlotillaClient client) implements Target {
  @Override
  public CompletableFuture<Optional<ByteString>> get(ByteString key) {
    return client.get(key);
  }

  @Override
  public CompletableFuture<Optional<ByteString>> getStale(ByteString key) {
    return client.get(key, ReadLevel.STALE);
  }

  @Override
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    return client.put(key, value);
  }

  @Override
  public CompletableFuture<Integer> scan(ByteString prefix, int limit) {
    return client.scan(Range.prefix(prefix).first(limit)).thenApply(page -> page.rows().size());
  }

  @Override
  public CompletableFuture<TransactionResult> transact(Transaction transaction) {
    return client.transact(transaction);
  }

  @Override
  public CompletableFuture<Void> transfer(ByteString from, ByteString to) {
    return client.atomically(tx ->
        tx.get(from)
            .thenAcceptBoth(
                tx.get(to),
                (source, destination) -> {
                  tx.put(from, Balances.plus(source, -1));
                  tx.put(to, Balances.plus(destination, 1));
                }));
  }

  @Override
  public ToIntFunction<ByteString> groups() {
    ShardMap map = client.admin().query(-1).join();
    return key -> map.shard(KeySlot.shard(key, map.shardCount())).owner();
  }
}
