package io.flotilla.bench.measure;

import com.google.common.base.Verify;
import com.google.protobuf.ByteString;
import io.flotilla.bench.load.Target;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A client whose get reads the first rows of a prefix, and fails if it finds too few. */
record PrefixReader(Target client, Supplier<ByteString> prefix, int limit, int rowsMin)
    implements Target {
  static Store of(String name, Store store, Supplier<ByteString> prefix, int limit, int rowsMin) {
    return store.through(name, new PrefixReader(store.client(), prefix, limit, rowsMin));
  }

  @Override
  public CompletableFuture<Optional<ByteString>> get(ByteString ignored) {
    return client
        .scan(prefix.get(), limit)
        .thenApply(rows -> {
          Verify.verify(rows >= rowsMin, "a scan gave %s of %s rows", rows, rowsMin);
          return Optional.empty();
        });
  }

  @Override
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    return client.put(key, value);
  }
}
