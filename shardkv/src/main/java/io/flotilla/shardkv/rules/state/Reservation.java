package io.flotilla.shardkv.rules.state;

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
    Use use,
    long writer,
    Content content,
    long momentMillis,
    ByteString memo,
    StoredLineage lineage) {
  /** The state of a shard that was never reserved. */
  public static final Reservation NONE =
      new Reservation(Use.FREE, 0, Content.MIXED, 0, ByteString.EMPTY, StoredLineage.NONE);

  private static final int HEAD_BYTES = 1 + 2 * Long.BYTES;
  private static final int CONTENT_SHIFT = 4;
  private static final int USE_MASK = 0x07;
  private static final int HAS_LINEAGE = 0x08;
  private static final int LINEAGE_HEAD_BYTES = 1 + Integer.BYTES;

  /** What the shard is reserved for. The codes are stored, and are those of the wire. */
  public enum Use {
    FREE(0),
    RESTORE(1),
    STANDBY(2),
    DEMOTED(3);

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
    return use != Use.FREE && use != Use.DEMOTED && content == Content.MIXED;
  }

  /** Whether another cluster may have taken writes that this shard lacks. */
  public boolean isSuperseded() {
    return use != Use.FREE && lineage.hasSuccessor();
  }

  public boolean isHeldBy(long asker) {
    return use != Use.FREE && writer == asker;
  }

  public Reservation passedTo(Use newUse, long newWriter, Optional<StoredLineage> newLineage) {
    Content kept = newUse == Use.FREE ? Content.MIXED : content;
    return new Reservation(newUse, newWriter, kept, momentMillis, memo, newLineage.orElse(lineage));
  }

  public Reservation remembering(ByteString newMemo, long newMillis, boolean isMoment) {
    Content told = isMoment ? Content.MOMENT : Content.MIXED;
    Content next = content == Content.RECOVERED ? content : told;
    return new Reservation(use, writer, next, newMillis, newMemo, lineage);
  }

  /** After a forced recovery. The writer is fenced, so that it learns of the loss. */
  public Reservation recovered() {
    // SAFETY a-recovered-standby-is-marked: its mirror would never send the lost changes again
    if (use != Use.FREE) {
      return new Reservation(use, writer + 1, Content.RECOVERED, momentMillis, memo, lineage);
    }
    return this;
  }

  public ByteString encode() {
    ByteString message = lineage.message();
    ByteBuffer bytes =
        ByteBuffer.allocate(HEAD_BYTES + LINEAGE_HEAD_BYTES + message.size() + memo.size());
    int codes = content.code << CONTENT_SHIFT | (message.isEmpty() ? 0 : HAS_LINEAGE) | use.code;
    bytes.put((byte) codes).putLong(writer).putLong(momentMillis);
    if (!message.isEmpty()) {
      message.copyTo(bytes.put((byte) (lineage.hasSuccessor() ? 1 : 0)).putInt(message.size()));
    }
    memo.copyTo(bytes);
    return ByteString.copyFrom(bytes.flip());
  }

  public static Optional<Reservation> decode(ByteString bytes) {
    if (bytes.size() < HEAD_BYTES) {
      return Optional.empty();
    }
    ByteBuffer in = bytes.asReadOnlyByteBuffer();
    int codes = in.get();
    long writer = in.getLong();
    long momentMillis = in.getLong();
    Optional<Use> use = Use.ofCode(codes & USE_MASK);
    Optional<Content> content = Content.ofCode(codes >> CONTENT_SHIFT);
    Optional<StoredLineage> lineage =
        (codes & HAS_LINEAGE) == 0 ? Optional.of(StoredLineage.NONE) : decodeLineage(in);
    if (use.isEmpty() || content.isEmpty() || lineage.isEmpty()) {
      return Optional.empty();
    }
    ByteString memo = ByteString.copyFrom(in);
    return Optional.of(
        new Reservation(use.get(), writer, content.get(), momentMillis, memo, lineage.get()));
  }

  private static Optional<StoredLineage> decodeLineage(ByteBuffer in) {
    if (in.remaining() < LINEAGE_HEAD_BYTES) {
      return Optional.empty();
    }
    boolean hasSuccessor = in.get() != 0;
    int size = in.getInt();
    return size < 0 || size > in.remaining()
        ? Optional.empty()
        : Optional.of(new StoredLineage(ByteString.copyFrom(in, size), hasSuccessor));
  }
}
