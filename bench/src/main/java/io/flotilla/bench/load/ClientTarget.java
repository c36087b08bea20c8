package io.flotilla.bench.load;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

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
  public CompletableFuture<Void> put(ByteString key, ByteString value) {
    return client.put(key, value);
  }

  @Override
  public CompletableFuture<Integer> scan(ByteString prefix, int limit) {
    return client.scan(prefix, limit, Optional.empty()).thenApply(page -> page.rows().size());
  }
}
