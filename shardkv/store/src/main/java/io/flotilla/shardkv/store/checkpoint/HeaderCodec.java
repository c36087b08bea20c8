package io.flotilla.shardkv.store.checkpoint;

import com.google.protobuf.ByteString;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * Encodes position and membership, big-endian; see docs/formats/checkpoint.md. Decoding rejects
 * invalid values. Stateless.
 */
public final class HeaderCodec {
  private static final int MEMBERSHIP_BYTES_MAX = 1 << 14;

  private HeaderCodec() {}

  public static void write(DataOutput out, SnapshotHeader header) throws IOException {
    out.writeLong(header.position().term());
    out.writeLong(header.position().index());
    writeBytes(out, header.membership().toBytes());
  }

  public static SnapshotHeader read(DataInput in) throws IOException {
    long term = in.readLong();
    long index = in.readLong();
    if (term < 0 || index < 0) {
      throw new IOException("position " + term + "/" + index);
    }
    Membership membership =
        Membership.parse(readBytes(in, MEMBERSHIP_BYTES_MAX))
            .orElseThrow(() -> new IOException("no membership"));
    return new SnapshotHeader(new LogPosition(term, index), membership);
  }

  public static void writeBytes(DataOutput out, ByteString bytes) throws IOException {
    out.writeInt(bytes.size());
    out.write(bytes.toByteArray());
  }

  /** Reads what {@link #writeBytes} wrote, if it is no longer than {@code bytesMax}. */
  public static ByteString readBytes(DataInput in, int bytesMax) throws IOException {
    int length = in.readInt();
    if (length < 0 || length > bytesMax) {
      throw new IOException("length " + length);
    }
    byte[] bytes = new byte[length];
    in.readFully(bytes);
    return ByteString.copyFrom(bytes);
  }
}
