package io.flotilla.shardkv.digest;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyLimits;
import io.flotilla.shardkv.store.row.RowKind;
import java.nio.ByteBuffer;

/**
 * The position of a digest run. Encoded positions sort in row order, so a late or duplicate step is
 * recognised by its bytes.
 *
 * @param shard the shard being read
 * @param kind the kind of rows being read: data, then sessions
 * @param after the key of the last row read; empty at the start of that kind
 */
public record DigestCursor(int shard, RowKind kind, ByteString after) {

  /** Sorts after all positions. */
  static final ByteString END = ByteString.copyFrom(new byte[] {-1});

  private static final DigestCursor START = new DigestCursor(0, RowKind.DATA, ByteString.EMPTY);
  private static final int HEAD_BYTES = Integer.BYTES + 1;

  /** The maximum encoded length. */
  public static final int BYTES_MAX = HEAD_BYTES + KeyLimits.STORED_KEY_BYTES_MAX;

  /** The position that follows all rows of this kind. */
  DigestCursor nextTable() {
    return kind == RowKind.DATA
        ? new DigestCursor(shard, RowKind.SESSION, ByteString.EMPTY)
        : new DigestCursor(shard + 1, RowKind.DATA, ByteString.EMPTY);
  }

  ByteString encode() {
    ByteBuffer head = ByteBuffer.allocate(HEAD_BYTES).putInt(shard).put(kind.code()).flip();
    return ByteString.copyFrom(head).concat(after);
  }

  /** Accepts any bytes. Input that is too short means the start. */
  static DigestCursor decode(ByteString bytes) {
    if (bytes.size() < HEAD_BYTES) {
      return START;
    }
    int shard = Math.max(0, bytes.asReadOnlyByteBuffer().getInt());
    boolean isData = bytes.byteAt(HEAD_BYTES - 1) == RowKind.DATA.code();
    return new DigestCursor(
        shard, isData ? RowKind.DATA : RowKind.SESSION, bytes.substring(HEAD_BYTES));
  }
}
