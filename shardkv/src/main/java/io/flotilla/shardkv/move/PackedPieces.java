package io.flotilla.shardkv.move;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.internal.v1.PieceRequest;
import io.flotilla.shardkv.store.table.Compression;
import io.flotilla.shardkv.store.table.TableFormat;
import java.nio.ByteBuffer;

/** Compresses a piece for its way to the destination's leader. Logs get it unpacked. Stateless. */
final class PackedPieces {
  /** No larger piece fits into a message when it is not packed. */
  private static final int BYTES_MAX = 4 << 20;

  private PackedPieces() {}

  /** The request as it is sent: packed if it gets smaller. */
  static PieceRequest pack(PieceRequest piece) {
    byte[] plain = piece.toByteArray();
    ByteBuffer packed = Compression.pack(plain, TableFormat.COMPRESSED);
    return packed.remaining() < plain.length
        ? PieceRequest.newBuilder().setPacked(UnsafeByteOperations.unsafeWrap(packed)).build()
        : piece;
  }

  /** The request that a {@link PieceRequest#getPacked packed} one holds. */
  static ByteString unpack(PieceRequest request) throws InvalidProtocolBufferException {
    return Compression.unpack(request.getPacked().toByteArray(), 0, BYTES_MAX)
        .map(UnsafeByteOperations::unsafeWrap)
        .orElseThrow(() -> new InvalidProtocolBufferException("a packed piece has a wrong length"));
  }
}
