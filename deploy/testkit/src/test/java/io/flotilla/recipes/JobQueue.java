package io.flotilla.recipes;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static io.flotilla.client.Transaction.delete;
import static io.flotilla.client.Transaction.version;
import static io.flotilla.client.Transaction.when;

import com.google.protobuf.ByteString;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.PutOptions;
import io.flotilla.client.PutResult;
import io.flotilla.client.Range;
import io.flotilla.client.ScanPage;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** A queue whose jobs return when a worker's claim expires. Each job runs at least once. */
record JobQueue(KeyValueStore store, String name) {
  record Claim(ByteString id, String payload, long token) {}

  void add(String payload) {
    long number = store.increment(prefix("last"), 1).join();
    ByteString id = copyFromUtf8(String.format(Locale.ROOT, "%019d", number));
    store.put(prefix("job").concat(id), copyFromUtf8(payload)).join();
  }

  /** Claims the oldest free job among the first thousand. */
  Optional<Claim> claim(Duration ttl) {
    ByteString jobs = prefix("job");
    for (ScanPage.Row row :
        store.scan(Range.prefix(jobs).keysOnly().pageSize(1_000)).join().rows()) {
      ByteString id = row.key().substring(jobs.size());
      PutResult claim =
          store
              .put(prefix("claim").concat(id), ByteString.EMPTY, PutOptions.ttl(ttl).ifAbsent())
              .join();
      // Another worker may have finished the job since the scan.
      Optional<ByteString> payload =
          claim.stored() ? store.get(row.key()).join() : Optional.empty();
      if (payload.isPresent()) {
        return Optional.of(new Claim(id, payload.get().toStringUtf8(), claim.version()));
      }
    }
    return Optional.empty();
  }

  /** Removes the job. False means that the claim has expired, so the job runs again. */
  boolean finish(Claim claim) {
    ByteString claimKey = prefix("claim").concat(claim.id());
    ByteString jobKey = prefix("job").concat(claim.id());
    return store
        .transact(when(version(claimKey, claim.token())).then(delete(claimKey), delete(jobKey)))
        .join()
        .succeeded();
  }

  /** The tag keeps the queue in one shard, where a transaction is one log entry. */
  private ByteString prefix(String kind) {
    return copyFromUtf8("{" + name + "}/" + kind + "/");
  }
}
