package io.flotilla.peers;

import java.io.Closeable;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.ignite.client.IgniteClient;
import org.apache.ignite.table.KeyValueView;

/**
 * An Ignite cluster, called through its Java client. Each call is an implicit transaction, and goes
 * straight to the primary replica of its key.
 */
public final class IgniteCalls implements Closeable {
  private final IgniteClient client;
  private final KeyValueView<byte[], byte[]> table;

  public IgniteCalls(String servers) {
    client =
        IgniteClient.builder()
            .addresses(servers.split(","))
            // The load never blocks, so a hand-over to a thread pool would only slow each call.
            .asyncContinuationExecutor(Runnable::run)
            .build();
    table = client.tables().table("kv").keyValueView(byte[].class, byte[].class);
  }

  public CompletableFuture<Optional<byte[]>> get(byte[] key) {
    return table.getAsync(null, key).thenApply(Optional::ofNullable);
  }

  public CompletableFuture<Void> put(byte[] key, byte[] value) {
    return table.putAsync(null, key, value);
  }

  @Override
  public void close() {
    client.close();
  }
}
