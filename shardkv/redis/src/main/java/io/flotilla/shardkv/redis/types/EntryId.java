package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.CommandError;
import java.nio.ByteBuffer;

/** The id of an entry of a stream. Both numbers are unsigned. */
public record EntryId(long millis, long sequence) {
  public static final EntryId MIN = new EntryId(0, 0);
  static final EntryId MAX = new EntryId(-1, -1);

  /** Reads an id, whose sequence may be left out, or throws the error of Redis. */
  static EntryId parse(String text, long absentSequence) {
    int dash = text.indexOf('-');
    try {
      return dash < 0
          ? new EntryId(Long.parseUnsignedLong(text), absentSequence)
          : new EntryId(
              Long.parseUnsignedLong(text.substring(0, dash)),
              Long.parseUnsignedLong(text.substring(dash + 1)));
    } catch (NumberFormatException malformed) {
      throw new CommandError("Invalid stream ID specified as stream command argument");
    }
  }

  /** The id that has this {@link #key}. */
  public static EntryId of(ByteString key) {
    ByteBuffer in = key.asReadOnlyByteBuffer();
    return new EntryId(in.getLong(), in.getLong());
  }

  /** Its bytes, which have the order of the ids. */
  public ByteString key() {
    return ByteString.copyFrom(
        ByteBuffer.allocate(2 * Long.BYTES).putLong(millis).putLong(sequence).flip());
  }

  public boolean isAfter(EntryId other) {
    return millis == other.millis
        ? Long.compareUnsigned(sequence, other.sequence) > 0
        : Long.compareUnsigned(millis, other.millis) > 0;
  }

  /** {@link #MIN} follows {@link #MAX}. */
  EntryId next() {
    return new EntryId(sequence == MAX.sequence ? millis + 1 : millis, sequence + 1);
  }

  String text() {
    return Long.toUnsignedString(millis) + "-" + Long.toUnsignedString(sequence);
  }
}
