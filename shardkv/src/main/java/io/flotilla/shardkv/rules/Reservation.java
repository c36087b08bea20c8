package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Who may write to a shard. Immutable.
 *
 * @param writer the newest writer; a release adds one, so each state has a number of its own
 * @param momentMillis the moment of the writer's source that the data has reached; 0 for none
 * @param memo what the writer needs to continue; no rule reads it
 */
public record Reservation(Use use, long writer, long momentMillis, ByteString memo) {
  /** The state of a shard that was never reserved. */
  public static final Reservation NONE = new Reservation(Use.FREE, 0, 0, ByteString.EMPTY);

  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;

  /** What the shard is reserved for. The codes are stored, and are those of the wire. */
  public enum Use {
    FREE(0),
    RESTORE(1),
    STANDBY(2);

    private final int code;

    Use(int code) {
      this.code = code;
    }

    public int code() {
      return code;
    }

    public static Optional<Use> ofCode(int code) {
      return Arrays.stream(values()).filter(use -> use.code == code).findFirst();
    }
  }

  boolean isHeldBy(long asker) {
    return use != Use.FREE && writer == asker;
  }

  Reservation passedTo(Use newUse, long newWriter) {
    return new Reservation(newUse, newWriter, momentMillis, memo);
  }

  ByteString encode() {
    ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + memo.size());
    memo.copyTo(bytes.put((byte) use.code).putLong(writer).putLong(momentMillis));
    return ByteString.copyFrom(bytes.flip());
  }

  static Optional<Reservation> decode(ByteString bytes) {
    if (bytes.size() < HEAD_BYTES) {
      return Optional.empty();
    }
    ByteBuffer head = bytes.asReadOnlyByteBuffer();
    return Use.ofCode(head.get())
        .map(
            use ->
                new Reservation(use, head.getLong(), head.getLong(), bytes.substring(HEAD_BYTES)));
  }
}
