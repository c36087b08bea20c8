package io.flotilla.client;

import com.google.protobuf.ByteString;
import io.flotilla.client.cut.Cut;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.request.FirstRows;
import io.flotilla.client.request.Utf8;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.ScanRequest;
import io.flotilla.v1.ScanResponse;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * All keys as they were at one moment, for reads of any size. It shows each transaction entirely or
 * not at all, and the same read always has the same result. Thread-safe.
 *
 * <p>No key expires in a view. It has each key whose removal had not been applied at its moment, so
 * also one that was just due. The responses have the deadlines.
 *
 * <p>The nodes keep files for a view until it is closed, and the client keeps it alive until then.
 * If one of those nodes or replicas goes away, reads fail with {@code TOO_OLD}: open another view,
 * and start again.
 */
public interface View extends AutoCloseable {
  /** The moment of this view. A watch from its token gets exactly the later changes. */
  Cut cut();

  /** Reads {@code key} with its version and deadline. The time to live is that at the cut. */
  CompletableFuture<GetResponse> getResponse(ByteString key);

  /** One page of a scan, as in {@link KeyValueStore#scan(ScanRequest)}. */
  CompletableFuture<ScanResponse> scan(ScanRequest request);

  /**
   * Counts the keys of {@code range}, whatever the limits of its pages. Each has its own deadline.
   */
  CompletableFuture<Long> count(Range range);

  /**
   * Closes this view. The future never fails, and completes when the nodes have been told. Wait for
   * it if the process ends next, or they keep the view for another minute.
   */
  CompletableFuture<Void> release();

  /** Closes this view without waiting. Later reads fail with {@code TOO_OLD}. Idempotent. */
  @Override
  default void close() {
    var _ = release();
  }

  /** The value of {@code key} with its version; empty if the key is absent. */
  default CompletableFuture<Optional<VersionedValue>> getVersioned(ByteString key) {
    return Futures.map(getResponse(key), VersionedValue::of);
  }

  /** Reads {@code key}. The result is empty if the key is absent. */
  default CompletableFuture<Optional<ByteString>> get(ByteString key) {
    return Futures.map(getVersioned(key), found -> found.map(row -> row.valueOf(key)));
  }

  /** Reads text. */
  default CompletableFuture<Optional<String>> get(String key) {
    try {
      return Futures.map(get(Utf8.encode(key)), value -> value.map(ByteString::toStringUtf8));
    } catch (FlotillaException invalid) {
      return CompletableFuture.failedFuture(invalid);
    }
  }

  /**
   * Reads a page of {@code range}. Pass its {@link ScanPage#next} to {@link Range#after} for more.
   */
  default CompletableFuture<ScanPage> scan(Range range) {
    return FirstRows.page(
        range,
        request ->
            Futures.map(scan(request.toBuilder().setWithoutToken(true).build()), ScanPage::of));
  }
}
