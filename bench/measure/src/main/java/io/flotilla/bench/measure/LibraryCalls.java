package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import java.io.Closeable;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Calls a cluster through the library of the release that an {@link IsolatedClient} has loaded. */
public class LibraryCalls implements Closeable {
  private final FlotillaClient client;

  public LibraryCalls(String addresses) {
    this(FlotillaClient.connect(addresses.split(",")));
  }

  LibraryCalls(FlotillaClient client) {
    this.client = client;
  }

  public CompletableFuture<Optional<byte[]>> get(byte[] key) {
    return client
        .get(ByteString.copyFrom(key))
        .thenApply(value -> value.map(ByteString::toByteArray));
  }

  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    return client.put(ByteString.copyFrom(key), ByteString.copyFrom(value));
  }

  @Override
  public void close() {
    client.close();
  }
}
