package io.flotilla.deploy.data;

import static io.flotilla.base.shard.KeyLimits.KEY_BYTES_MAX;
import static io.flotilla.base.shard.KeyLimits.VALUE_BYTES_MAX;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.TextException;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.copies.line.BadRecord;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/**
 * One key with its value, as a file has it.
 *
 * @param expiresAt in milliseconds since 1970; 0 for never
 */
public record ImportRecord(ByteString key, ByteString value, long expiresAt) {
  /** A record that does not expire. */
  public ImportRecord(ByteString key, ByteString value) {
    this(key, value, 0);
  }

  /** This is the year 1973 in milliseconds, and the year 5138 in seconds. */
  private static final long DEADLINE_MILLIS_MIN = 100_000_000_000L;

  /** Read as milliseconds, such a deadline has passed, so the record would delete its key. */
  void refuseSeconds(long line) throws TextException {
    if (expiresAt != 0 && expiresAt < DEADLINE_MILLIS_MIN) {
      throw new TextException(
          line,
          "'expires_at_ms' is "
              + Instant.ofEpochMilli(expiresAt)
              + "; it takes milliseconds since 1970, not seconds or a TTL");
    }
  }

  /** Stores the record. The servers decide whether its time has passed. */
  CompletableFuture<?> putInto(FlotillaClient client) {
    return expiresAt == 0
        ? client.put(key, value)
        : client.put(key, value, PutOptions.expiresAt(Instant.ofEpochMilli(expiresAt)));
  }

  /** Refuses what every server would refuse, before any of it is sent. */
  void check() throws BadRecord {
    if (key.isEmpty()) {
      throw new BadRecord("the key is empty");
    }
    if (key.size() > KEY_BYTES_MAX) {
      throw new BadRecord("the key has " + key.size() + " bytes, at most 4 KiB are allowed");
    }
    if (value.size() > VALUE_BYTES_MAX) {
      throw new BadRecord("the value has " + value.size() + " bytes, at most 1 MiB are allowed");
    }
  }
}
