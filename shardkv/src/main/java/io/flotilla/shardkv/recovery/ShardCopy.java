package io.flotilla.shardkv.recovery;

import com.google.protobuf.ByteString;
import io.flotilla.internal.v1.MoveStamp;
import io.flotilla.internal.v1.MovedRow;
import io.flotilla.internal.v1.PieceRequest;
import io.flotilla.internal.v1.PieceResponse;
import io.flotilla.internal.v1.SavedShard;
import io.flotilla.internal.v1.ShardStatus;
import io.flotilla.shardkv.group.MoveMessages;
import io.flotilla.shardkv.rules.Renumbering;
import io.flotilla.shardkv.rules.command.PieceCursor;
import io.flotilla.shardkv.rules.state.ShardState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Sends one saved shard to the target of its move, a page in each piece. The target's durable
 * cursor holds the offset of the next page, so the tool keeps no progress of its own.
 */
final class ShardCopy {
  /** What the target's last answer means. */
  enum State {
    /** It takes the next piece. */
    SENDING,
    /** It did not answer, or does not know the move yet. */
    WAITING,
    /** It holds rows from the lost group or from another recovery; only a new move helps. */
    FOREIGN,
    /** It holds the whole shard. */
    ARRIVED
  }

  private final MoveStamp stamp;
  private final SavedShard saved;
  private final long planId;

  /**
   * Above every version that the lost group can have given. A source that returns cannot continue
   * from a cursor with this counter, so its rows never mix with the saved ones.
   */
  private final long counter;

  private final Renumbering versions;
  private long offset;
  private State state = State.SENDING;

  ShardCopy(MoveStamp stamp, SavedShard saved, long planId) {
    this.stamp = stamp;
    this.saved = saved;
    this.planId = planId;
    this.versions =
        new Renumbering(
            saved.getUncommitted().getAfterVersion(),
            saved.getUncommitted().getCount(),
            ShardState.Tally.ofNew(stamp.getEpoch()).counter());
    this.counter = versions.counter();
    this.offset = saved.getStart();
  }

  MoveStamp stamp() {
    return stamp;
  }

  State state() {
    return state;
  }

  /** Bytes of the saved rows that the target holds. */
  long sentBytes() {
    return offset - saved.getStart();
  }

  /** The piece that the target needs next. An empty shard needs no saved rows. */
  PieceRequest next(Optional<SavedShards> savedShards) throws IOException {
    SavedShards.Page page =
        offset < saved.getEnd()
            ? savedShards.orElseThrow().read(offset)
            : new SavedShards.Page(List.of(), offset);
    List<MovedRow> rows = page.rows().stream().map(this::renumbered).toList();
    PieceRequest.Builder piece =
        PieceRequest.newBuilder()
            .setStamp(stamp)
            .setFrom(cursor(offset))
            .addAllRows(rows)
            .setCrc32C(MoveMessages.crc(rows));
    if (page.next() < saved.getEnd()) {
      return piece.setTo(cursor(page.next())).build();
    }
    return piece
        .setTo(new PieceCursor(PieceCursor.Stage.END, ByteString.EMPTY, counter).encode())
        .setLast(saved.getCounts().toBuilder().setCounter(counter))
        .build();
  }

  void hear(Optional<PieceResponse> answer) {
    if (answer.isEmpty()
        || answer.get().getStatus().getRefused()
        || answer.get().getStatus().getSuperseded()) {
      state = State.WAITING;
    } else if (answer.get().getStatus().getState() != ShardStatus.State.STAGING) {
      state = State.ARRIVED;
      offset = saved.getEnd();
    } else {
      OptionalLong next = offsetOf(answer.get().getCursor());
      state = next.isPresent() ? State.SENDING : State.FOREIGN;
      offset = next.orElse(offset);
    }
  }

  private MovedRow renumbered(MovedRow row) {
    // The counter of a lock is its ticket, which the decision at home names. It must stay.
    return row.getKind() == MovedRow.Kind.SESSION
        ? row.toBuilder().setValue(versions.ofSessionTable(row.getKey(), row.getValue())).build()
        : row.toBuilder().setCounter(versions.of(row.getCounter())).build();
  }

  private ByteString cursor(long at) {
    if (at == saved.getStart()) {
      return ByteString.EMPTY;
    }
    ByteString place =
        ByteString.copyFrom(ByteBuffer.allocate(2 * Long.BYTES).putLong(planId).putLong(at).flip());
    return new PieceCursor(PieceCursor.Stage.ROWS, place, counter).encode();
  }

  /** The offset in a cursor of this copy; empty for any other cursor. */
  private OptionalLong offsetOf(ByteString cursor) {
    long at =
        cursor.size() < Long.BYTES
            ? saved.getStart()
            : cursor.substring(cursor.size() - Long.BYTES).asReadOnlyByteBuffer().getLong();
    return cursor(at).equals(cursor) ? OptionalLong.of(at) : OptionalLong.empty();
  }
}
