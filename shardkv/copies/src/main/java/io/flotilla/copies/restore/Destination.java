package io.flotilla.copies.restore;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.ScanResponse;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Where a restore writes. Its constructor refuses a cluster that is unfit, and changes nothing. */
interface Destination {
  int PAGE_ROWS = 1_000;

  /** Prepares the cluster, once the backup is known to be sound. */
  default void begin() {}

  /** Whether all other writers are kept out, once it has begun. */
  default boolean isReserved() {
    return false;
  }

  /** Whether the records may replace keys that clients go on using. */
  default boolean replacesLiveKeys() {
    return false;
  }

  /** Whether the owners of leases can go on renewing them. */
  default boolean keepsLeases() {
    return true;
  }

  /** Once it has begun, what it keeps for a repetition. Otherwise that writes all again. */
  default Optional<RestoredParts> parts() {
    return Optional.empty();
  }

  /** Writes changes of different keys. Any thread. */
  CompletableFuture<?> write(Collection<JsonLine.Change> changes);

  /** Completes the restore. */
  void end();

  /** How many keys a complete restore of so many records has written or deleted. */
  default long touched(long records) {
    return records;
  }

  /** Follows a refusal. If nothing has been written, it takes back what {@link #begin} has done. */
  default CompletableFuture<?> abandon() {
    return CompletableFuture.completedFuture(null);
  }

  /** The state in which a failure has left the cluster, and what to do. */
  String unfinished();

  /** Passes the cluster's keys in a range on, a page at a time. */
  static void scanKeys(
      FlotillaClient client, CopySeams seams, Range keys, Consumer<List<KeyValue>> pages) {
    Optional<ByteString> token = Optional.of(ByteString.EMPTY);
    while (token.isPresent()) {
      ScanResponse page = page(client, seams, keys.pageSize(PAGE_ROWS), token.get());
      pages.accept(page.getRowsList());
      token = ScanPage.of(page).next();
    }
  }

  /** Whether a scan of the cluster finds any key. */
  static boolean hasKey(FlotillaClient client, CopySeams seams) {
    Optional<ByteString> token = Optional.of(ByteString.EMPTY);
    while (token.isPresent()) {
      ScanResponse page = page(client, seams, Range.all().pageSize(1), token.get());
      if (page.getRowsCount() > 0) {
        return true;
      }
      token = ScanPage.of(page).next();
    }
    return false;
  }

  private static ScanResponse page(
      FlotillaClient client, CopySeams seams, Range keys, ByteString token) {
    return seams.await(
        client.scan(keys.keysOnly().after(token).request().toBuilder().setOfRestore(true).build()));
  }
}
