package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;

/**
 * A string as DUMP gives it: its type, the string as in an RDB file, the version of that format,
 * and a CRC-64 of all these. Pure.
 */
final class DumpFormat {
  private static final byte STRING_TYPE = 0;

  /** Every Redis takes this version. Strings are the same in later ones, so any is accepted. */
  private static final short VERSION = 6;

  private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;

  // The first byte of a string says how it goes on.
  private static final int LENGTH_14 = 0x40;
  private static final int LENGTH_32 = 0x80;
  private static final int INTEGER_8 = 0xc0;
  private static final int INTEGER_16 = 0xc1;
  private static final int INTEGER_32 = 0xc2;
  private static final int COMPRESSED = 0xc3;

  private static final long JONES_POLYNOMIAL = Long.reverse(0xad93d23594c935a9L);
  private static final long[] CRC_OF_BYTE =
      LongStream.range(0, 256).map(DumpFormat::crcOfByte).toArray();

  private DumpFormat() {}

  static ByteString encode(ByteString value) {
    ByteBuffer out = ByteBuffer.allocate(2 + Integer.BYTES + value.size() + FOOTER_BYTES);
    value.copyTo(out.put(STRING_TYPE).put((byte) LENGTH_32).putInt(value.size()));
    out.order(ByteOrder.LITTLE_ENDIAN).putShort(VERSION);
    return ByteString.copyFrom(out.putLong(crc(out.array(), out.position())).array());
  }

  /**
   * @param charge learns how many bytes are about to be read or made
   */
  static ByteString decode(ByteString payload, IntConsumer charge) {
    Rows.checkLength(payload.size() - (2L + Integer.BYTES + FOOTER_BYTES));
    charge.accept(payload.size());
    ByteBuffer in = ByteBuffer.wrap(payload.toByteArray());
    int summed = in.limit() - Long.BYTES;
    if (in.limit() <= FOOTER_BYTES
        || crc(in.array(), summed) != Long.reverseBytes(in.getLong(summed))) {
      throw new CommandError("DUMP payload version or checksum are wrong");
    } else if (in.get() != STRING_TYPE) {
      throw CommandError.ofPort("the payload is not a string, and Flotilla stores only strings");
    }
    try {
      ByteString value = string(in.limit(in.limit() - FOOTER_BYTES), charge);
      require(!in.hasRemaining());
      return value;
    } catch (BufferUnderflowException cut) {
      throw malformed();
    }
  }

  private static ByteString string(ByteBuffer in, IntConsumer charge) {
    int first = next(in);
    return switch (first) {
      case INTEGER_8 -> decimal(in.get());
      case INTEGER_16 -> decimal(Short.reverseBytes(in.getShort()));
      case INTEGER_32 -> decimal(Integer.reverseBytes(in.getInt()));
      case COMPRESSED -> {
        int packed = length(next(in), in);
        int whole = length(next(in), in);
        require(packed == in.remaining());
        charge.accept(whole);
        yield expand(in, ByteBuffer.allocate(whole));
      }
      default -> {
        require(length(first, in) == in.remaining());
        yield ByteString.copyFrom(in);
      }
    };
  }

  private static int length(int first, ByteBuffer in) {
    if (first < LENGTH_32) {
      return first < LENGTH_14 ? first : ((first - LENGTH_14) << 8) | next(in);
    }
    require(first == LENGTH_32);
    int length = in.getInt();
    Rows.checkLength(Integer.toUnsignedLong(length));
    return length;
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

  static long crc(byte[] bytes, int length) {
    long crc = 0;
    for (int i = 0; i < length; i++) {
      crc = CRC_OF_BYTE[(int) (crc ^ bytes[i]) & 0xff] ^ (crc >>> Byte.SIZE);
    }
    return crc;
  }

  private static long crcOfByte(long value) {
    long crc = value;
    for (int bit = 0; bit < Byte.SIZE; bit++) {
      crc = (crc >>> 1) ^ ((crc & 1) * JONES_POLYNOMIAL);
    }
    return crc;
  }

  private static int next(ByteBuffer in) {
    return Byte.toUnsignedInt(in.get());
  }

  private static ByteString decimal(int number) {
    return ByteString.copyFromUtf8(Integer.toString(number));
  }

  private static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw malformed();
    }
  }

  private static CommandError malformed() {
    return new CommandError("Bad data format");
  }
}
