package io.flotilla.shardkv.redis.dump;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.rows.LargeStrings;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;

/** Reads the lengths and strings of Redis' format RDB, from bytes that may be damaged. Pure. */
final class RdbReader {
  // The first byte of a length or a string says how it goes on.
  static final int LENGTH_14 = 0x40;
  static final int LENGTH_32 = 0x80;
  private static final int LENGTH_64 = 0x81;
  private static final int INTEGER_8 = 0xc0;
  private static final int INTEGER_16 = 0xc1;
  private static final int INTEGER_32 = 0xc2;
  private static final int COMPRESSED = 0xc3;

  private final ByteBuffer in;
  private final IntConsumer charge;

  /**
   * @param charge learns how many bytes are about to be made
   */
  RdbReader(ByteBuffer in, IntConsumer charge) {
    this.in = in;
    this.charge = charge;
  }

  long length() {
    return length(next(in));
  }

  private long length(int first) {
    if (first < LENGTH_32) {
      return first < LENGTH_14 ? first : ((first - LENGTH_14) << 8) | next(in);
    }
    require(first == LENGTH_32);
    return Integer.toUnsignedLong(in.getInt());
  }

  /** Like a length, but with up to 64 bits. */
  long number() {
    int first = next(in);
    return first == LENGTH_64 ? in.getLong() : length(first);
  }

  double binaryDouble() {
    return Double.longBitsToDouble(signed(in, Long.BYTES));
  }

  ByteString string() {
    int first = next(in);
    return switch (first) {
      case INTEGER_8 -> DecimalValue.of(signed(in, Byte.BYTES));
      case INTEGER_16 -> DecimalValue.of(signed(in, Short.BYTES));
      case INTEGER_32 -> DecimalValue.of(signed(in, Integer.BYTES));
      case COMPRESSED -> {
        int packed = stringLength(next(in));
        int whole = stringLength(next(in));
        charge.accept(whole);
        yield expand(bytes(in, packed).asReadOnlyByteBuffer(), ByteBuffer.allocate(whole));
      }
      default -> bytes(in, stringLength(first));
    };
  }

  private int stringLength(int first) {
    long length = length(first);
    LargeStrings.checkLength(length);
    return (int) length;
  }

  /**
   * Decodes LZF. The upper three bits of a control byte are 0 before literal bytes. Otherwise they
   * begin the length of a repetition, and the lower five begin its distance.
   */
  private static ByteString expand(ByteBuffer in, ByteBuffer out) {
    while (in.hasRemaining()) {
      int control = next(in);
      int upper = control >> 5;
      boolean isLiteral = upper == 0;
      int count = isLiteral ? control + 1 : upper + 2 + (upper == 7 ? next(in) : 0);
      int distance = isLiteral ? 0 : ((control & 0x1f) << 8) + next(in) + 1;
      require(count <= out.remaining() && distance <= out.position());
      for (int i = 0; i < count; i++) {
        out.put(isLiteral ? in.get() : out.get(out.position() - distance));
      }
    }
    require(!out.hasRemaining());
    return ByteString.copyFrom(out.flip());
  }

  static int next(ByteBuffer in) {
    return Byte.toUnsignedInt(in.get());
  }

  /** An integer of 1 to 8 bytes, of which the lowest comes first. */
  static long signed(ByteBuffer in, int bytes) {
    long number = 0;
    for (int i = 0; i < bytes; i++) {
      number = (number >>> Byte.SIZE) | ((long) in.get() << (Long.SIZE - Byte.SIZE));
    }
    return number >> (Long.SIZE - Byte.SIZE * bytes);
  }

  static ByteString bytes(ByteBuffer in, long length) {
    require(length >= 0 && length <= in.remaining());
    return ByteString.copyFrom(in, (int) length);
  }

  static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw malformed();
    }
  }

  static CommandError malformed() {
    return new CommandError("Bad data format");
  }
}
