package io.flotilla.shardkv.rules;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Who may write to a shard. Immutable.
 *
 * @param writer the newest writer; a release adds one, so each state has a number of its own
 * @param content whether the writer has left the keys at one moment of its source
 * @param momentMillis the moment of the writer's source that the data has reached; 0 for none
 * @param memo what the writer needs to continue; no rule reads it
 */
public record Reservation(
    Use use, long writer, Content content, long momentMillis, ByteString memo) {
  /** The state of a shard that was never reserved. */
  public static final Reservation NONE =
      new Reservation(Use.FREE, 0, Content.MIXED, 0, ByteString.EMPTY);

  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;
  private static final int USE_BITS = 4;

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

  /** What the keys of a reserved shard are. The codes are stored. */
  public enum Content {
    /** The writer is between two moments of its source. Only shard 0 ever says otherwise. */
    MIXED(0),
    MOMENT(1),
    /** A forced recovery may have lost what the writer wrote. Only a release ends this. */
    RECOVERED(2);

    private final int code;

    Content(int code) {
      this.code = code;
    }

    private static Optional<Content> ofCode(int code) {
      return Arrays.stream(values()).filter(content -> content.code == code).findFirst();
    }
  }

  /** Whether this reservation, if it is that of shard 0, forbids a cut of the cluster. */
  public boolean isBetweenMoments() {
    return use != Use.FREE && content == Content.MIXED;
  }

  boolean isHeldBy(long asker) {
    return use != Use.FREE && writer == asker;
  }

  Reservation passedTo(Use newUse, long newWriter) {
    Content kept = newUse == Use.FREE ? Content.MIXED : content;
    return new Reservation(newUse, newWriter, kept, momentMillis, memo);
  }

  Reservation remembering(ReservedStep.Remember step) {
    Content told = step.isMoment() ? Content.MOMENT : Content.MIXED;
    Content next = content == Content.RECOVERED ? content : told;
    return new Reservation(use, writer, next, step.momentMillis(), step.memo());
  }

  /** After a forced recovery. The writer is fenced, so that it learns of the loss. */
  Reservation recovered() {
    // SAFETY a-recovered-standby-is-marked: its mirror would never send the lost changes again
    if (use != Use.FREE) {
      return new Reservation(use, writer + 1, Content.RECOVERED, momentMillis, memo);
    }
    return this;
  }

  ByteString encode() {
    ByteBuffer bytes = ByteBuffer.allocate(HEAD_BYTES + memo.size());
    memo.copyTo(
        bytes
            .put((byte) (content.code << USE_BITS | use.code))
            .putLong(writer)
            .putLong(momentMillis));
    return ByteString.copyFrom(bytes.flip());
  }

  static Optional<Reservation> decode(ByteString bytes) {
    if (bytes.size() < HEAD_BYTES) {
      return Optional.empty();
    }
    ByteBuffer head = bytes.asReadOnlyByteBuffer();
    int codes = head.get();
    long writer = head.getLong();
    long momentMillis = head.getLong();
    ByteString memo = bytes.substring(HEAD_BYTES);
    return Use.ofCode(codes & ((1 << USE_BITS) - 1))
        .flatMap(
            use ->
                Content.ofCode(codes >> USE_BITS)
                    .map(content -> new Reservation(use, writer, content, momentMillis, memo)));
  }
}
