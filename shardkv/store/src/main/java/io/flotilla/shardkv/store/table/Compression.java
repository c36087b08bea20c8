package io.flotilla.shardkv.store.table;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.nio.ByteBuffer;
import java.util.Optional;
import net.jpountz.lz4.LZ4Compressor;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;

/**
 * Stores bytes compressed with LZ4, or as they are if that saves too little. The stored form is
 * their length, the length of what follows, and then that. Stateless.
 */
public final class Compression {
  private static final int HEAD_BYTES = 2 * Integer.BYTES;

  /** Every read pays for the compression, so it must save this part at least. */
  private static final int SAVED_SHARE = 8;

  private static final LZ4Compressor PORTABLE = LZ4Factory.safeInstance().fastCompressor();
  private static final LZ4Compressor FASTEST = LZ4Factory.fastestInstance().fastCompressor();
  private static final LZ4SafeDecompressor DECOMPRESSOR =
      LZ4Factory.fastestInstance().safeDecompressor();

  private Compression() {}

  /** The stored form of the bytes, from position 0 to the limit. */
  public static ByteBuffer pack(byte[] bytes, TableFormat format) {
    return pack(bytes, bytes.length, format, bufferFor(bytes.length));
  }

  /** The same for the first {@code length} bytes, in a {@link #bufferFor} at least so many. */
  static ByteBuffer pack(byte[] bytes, int length, TableFormat format, byte[] out) {
    LZ4Compressor compressor = format == TableFormat.COMPRESSED ? PORTABLE : FASTEST;
    int stored =
        format == TableFormat.BLOCKS
            ? length
            : compressor.compress(bytes, 0, length, out, HEAD_BYTES);
    if (stored >= length - length / SAVED_SHARE) {
      stored = length;
      System.arraycopy(bytes, 0, out, HEAD_BYTES, length);
    }
    return ByteBuffer.wrap(out, 0, HEAD_BYTES + stored).putInt(0, length).putInt(4, stored);
  }

  static byte[] bufferFor(int length) {
    return new byte[HEAD_BYTES + PORTABLE.maxCompressedLength(length)];
  }

  /** Reads the stored form of a large value; empty if it has another length. */
  static Optional<ByteString> unpackValue(byte[] packed, int length) {
    if (packed.length == HEAD_BYTES + length) {
      return Optional.of(UnsafeByteOperations.unsafeWrap(packed, HEAD_BYTES, length));
    }
    return unpack(packed, 0, length)
        .filter(value -> value.length == length)
        .map(UnsafeByteOperations::unsafeWrap);
  }

  /** Reads the stored form from {@code at} to the end; empty if a length in it is a lie. */
  public static Optional<byte[]> unpack(byte[] packed, int at, int lengthMax) {
    int length = lengthOf(packed, at, packed.length, lengthMax);
    return length < 0
        ? Optional.empty()
        : Optional.of(new byte[length])
            .filter(bytes -> unpack(packed, at, packed.length, bytes, length));
  }

  /** Unpacks a stored form of which {@link #lengthOf} gave the length; false if it is malformed. */
  static boolean unpack(byte[] packed, int at, int end, byte[] into, int length) {
    int from = at + HEAD_BYTES;
    if (end - from == length) {
      System.arraycopy(packed, from, into, 0, length);
      return true;
    }
    try {
      return DECOMPRESSOR.decompress(packed, from, end - from, into, 0, length) == length;
    } catch (LZ4Exception malformed) {
      return false;
    }
  }

  /** The unpacked length of the stored form between two indexes; -1 if a length in it is a lie. */
  static int lengthOf(byte[] packed, int at, int end, int lengthMax) {
    int from = at + HEAD_BYTES;
    if (from > end) {
      return -1;
    }
    ByteBuffer head = ByteBuffer.wrap(packed);
    int length = head.getInt(at);
    int stored = head.getInt(at + Integer.BYTES);
    return stored != end - from || length < stored || length > lengthMax ? -1 : length;
  }
}
