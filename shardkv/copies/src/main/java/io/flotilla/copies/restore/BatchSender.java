package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.base.rpc.AdaptiveBatchSize;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.ProgressCounter;
import io.flotilla.copies.line.JsonLine;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Gathers the next batch of a restore while the cluster stores the last one. One thread. */
final class BatchSender {
  private static final int ROWS_MAX = 512;
  private static final int BYTES_MAX = 512 << 10;

  /**
   * A reserved cluster takes a shard's rows as a few log entries, and has no writers to disturb.
   */
  private static final int RESERVED_ROWS_MAX = 8_000;

  private static final int RESERVED_BYTES_MAX = 1 << 20;

  private final CopySeams seams;
  private final Destination destination;
  private final ProgressCounter stored;
  private final AdaptiveBatchSize portion;
  private Map<ByteString, JsonLine.Change> next = new LinkedHashMap<>();
  private long nextBytes;
  private CompletableFuture<?> sent = CompletableFuture.completedFuture(true);
  private int sentRows;
  private int sentKeys;
  private long sentBytes;
  private long sentNanos;
  private long storedKeys;

  BatchSender(CopySeams seams, Destination destination, ProgressCounter stored) {
    this.seams = seams;
    this.destination = destination;
    this.stored = stored;
    this.portion =
        AdaptiveBatchSize.growingTo(destination.isReserved() ? RESERVED_BYTES_MAX : BYTES_MAX);
  }

  void add(JsonLine.Change change) {
    next.put(change.key(), change);
    nextBytes += change.key().size() + change.value().map(ByteString::size).orElse(0);
    int rowsMax = destination.isReserved() ? RESERVED_ROWS_MAX : portion.calls(ROWS_MAX);
    if (next.size() >= rowsMax || nextBytes >= portion.bytes()) {
      send();
    }
  }

  /** Returns when all changes are stored, and says how many were neither deletes nor pages. */
  long finish() {
    if (!next.isEmpty()) {
      send();
    }
    awaitSent();
    return storedKeys;
  }

  private void send() {
    // SAFETY one-batch-at-a-time: a retry could reorder two changes of a key
    awaitSent();
    sentNanos = seams.nanoTime();
    sentBytes = nextBytes;
    sent = destination.write(next.values());
    sentRows = next.size();
    sentKeys =
        next.values().stream()
            .filter(change -> change.value().isPresent())
            .mapToInt(JsonLine.Change::keys)
            .sum();
    next = new LinkedHashMap<>();
    nextBytes = 0;
  }

  private void awaitSent() {
    seams.await(sent);
    if (sentRows > 0) {
      portion.took(sentBytes, seams.nanoTime() - sentNanos);
    }
    stored.add(sentKeys);
    storedKeys += sentKeys;
    sentKeys = 0;
    sentRows = 0;
  }
}
