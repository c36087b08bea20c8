package io.flotilla.copies.backup;

import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.copies.line.JsonLine;
import java.time.Instant;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/** Where a restore writes. Its constructor refuses a cluster that is unfit, and changes nothing. */
interface Destination {
  /** Prepares the cluster, once the backup is known to be sound. */
  default void begin() {}

  /** Whether all other writers are kept out, once it has begun. */
  default boolean isReserved() {
    return false;
  }

  /** Writes changes of different keys. Any thread. */
  CompletableFuture<?> write(Collection<JsonLine.Change> changes);

  /** Completes the restore, after so many changes were written. */
  void end(long written);

  /** The state in which a failure has left the cluster, and what to do. */
  String unfinished();

  /** Writes as any client does. The servers decide whether a deadline has passed. */
  static CompletableFuture<?> put(FlotillaClient client, Collection<JsonLine.Change> changes) {
    return CompletableFuture.allOf(
        changes.stream().map(change -> put(client, change)).toArray(CompletableFuture<?>[]::new));
  }

  private static CompletableFuture<?> put(FlotillaClient client, JsonLine.Change change) {
    if (change.value().isEmpty()) {
      return client.delete(change.key());
    }
    return change.expiresAt() == 0
        ? client.put(change.key(), change.value().get())
        : client.put(
            change.key(),
            change.value().get(),
            PutOptions.expiresAt(Instant.ofEpochMilli(change.expiresAt())));
  }
}
