package io.flotilla.deploy.data.imports;

import static io.flotilla.base.shard.KeyLimits.VALUE_BYTES_MAX;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.CollectionRows;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.base.shard.PageKey;
import io.flotilla.base.text.TextException;
import io.flotilla.copies.line.BadRecord;
import io.flotilla.copies.line.JsonLine;
import java.time.Instant;
import java.util.Optional;

/**
 * One key with its value, as a file has it.
 *
 * @param expiresAt in milliseconds since 1970; 0 for never
 * @param isCollection whether it is the head or a page of a collection
 */
public record ImportRecord(ByteString key, ByteString value, long expiresAt, boolean isCollection) {
  /** A string that does not expire. */
  public ImportRecord(ByteString key, ByteString value) {
    this(key, value, 0, false);
  }

  /** This is the year 1973 in milliseconds, and the year 5138 in seconds. */
  private static final long DEADLINE_MILLIS_MIN = 100_000_000_000L;

  /** Read as milliseconds, such a deadline has passed, so the record would be left out. */
  void refuseSeconds(long line) throws TextException {
    if (expiresAt != 0 && expiresAt < DEADLINE_MILLIS_MIN) {
      throw new TextException(
          line,
          "'expires_at_ms' is "
              + Instant.ofEpochMilli(expiresAt)
              + "; it takes milliseconds since 1970, not seconds or a TTL");
    }
  }

  /** The record of a change. That of a deletion has an empty value. */
  static ImportRecord of(JsonLine.Change change) {
    return new ImportRecord(
        change.key(),
        change.value().orElse(ByteString.EMPTY),
        change.expiresAt(),
        change.isCollection());
  }

  JsonLine.Change change() {
    return new JsonLine.Change(key, Optional.of(value), expiresAt, isCollection);
  }

  /** Refuses what every server would refuse, before any of it is sent. */
  void check() throws BadRecord {
    if (key.isEmpty()) {
      throw new BadRecord("the key is empty");
    }
    if (!KeyLimits.isKey(key)) {
      throw new BadRecord("the key has " + key.size() + " bytes, at most 4 KiB are allowed");
    }
    if (PageKey.is(key) && (!isCollection || PageKey.parse(key).isEmpty())) {
      throw new BadRecord(CollectionRows.RESERVED_KEY);
    }
    if (value.size() > VALUE_BYTES_MAX) {
      throw new BadRecord("the value has " + value.size() + " bytes, at most 1 MiB are allowed");
    }
  }
}
