package io.flotilla.shardkv.redis.dump;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.types.Scores;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.LongStream;

/**
 * A value as DUMP gives it: its type, the value as in an RDB file, the version of that format, and
 * a CRC-64 of all these. Pure.
 */
public final class DumpFormat {
  /** Every Redis takes this version. A new form gets a new type, so any version is accepted. */
  private static final short VERSION = 6;

  private static final int FOOTER_BYTES = Short.BYTES + Long.BYTES;
  private static final int LENGTH_BYTES = 1 + Integer.BYTES;

  private static final long JONES_POLYNOMIAL = Long.reverse(0xad93d23594c935a9L);
  private static final long[] CRC_OF_BYTE =
      LongStream.range(0, 256).map(DumpFormat::crcOfByte).toArray();

  private DumpFormat() {}

  /** The payload of a string. */
  public static ByteString encode(ByteString value) {
    ByteBuffer out = begin(RdbValues.STRING, value.size(), value.size());
    value.copyTo(out);
    return end(out);
  }

  /** The payload of a collection, in the form of its type that packs nothing. */
  public static ByteString encode(Kind kind, List<Element> elements) {
    int type =
        switch (kind) {
          case LIST -> RdbValues.LIST;
          case SET -> RdbValues.SET;
          case HASH -> RdbValues.HASH;
          case ZSET -> RdbValues.ZSET;
          case STREAM, STRING -> throw new IllegalArgumentException(kind + " has no such form");
        };
    int bytes =
        elements.stream()
            .mapToInt(each -> 2 * LENGTH_BYTES + each.key().size() + each.value().size())
            .sum();
    ByteBuffer out = begin(type, elements.size(), bytes);
    for (Element each : elements) {
      string(out, kind == Kind.LIST ? each.value() : each.key());
      if (kind == Kind.HASH) {
        string(out, each.value());
      } else if (kind == Kind.ZSET) {
        out.putLong(Long.reverseBytes(Double.doubleToLongBits(Scores.decode(each.value()))));
      }
    }
    return end(out);
  }

  private static ByteBuffer begin(int type, int length, int bytesMax) {
    ByteBuffer out = ByteBuffer.allocate(1 + LENGTH_BYTES + bytesMax + FOOTER_BYTES);
    return out.put((byte) type).put((byte) RdbReader.LENGTH_32).putInt(length);
  }

  private static void string(ByteBuffer out, ByteString value) {
    if (value.size() < RdbReader.LENGTH_14) {
      value.copyTo(out.put((byte) value.size()));
    } else {
      value.copyTo(out.put((byte) RdbReader.LENGTH_32).putInt(value.size()));
    }
  }

  private static ByteString end(ByteBuffer out) {
    out.order(ByteOrder.LITTLE_ENDIAN).putShort(VERSION);
    return ByteString.copyFrom(out.putLong(crc(out, out.position())).flip());
  }

  /** Whether a payload says that it holds a string. */
  public static boolean isString(ByteString payload) {
    return !payload.isEmpty() && payload.byteAt(0) == RdbValues.STRING;
  }

  /**
   * Reads a payload, or throws the error for a damaged one.
   *
   * @param charge learns how many bytes are about to be read or made
   */
  public static Dumped decode(ByteString payload, IntConsumer charge) {
    charge.accept(payload.size());
    ByteBuffer in = ByteBuffer.wrap(payload.toByteArray());
    int summed = in.limit() - Long.BYTES;
    if (in.limit() <= FOOTER_BYTES || crc(in, summed) != Long.reverseBytes(in.getLong(summed))) {
      throw new CommandError("DUMP payload version or checksum are wrong");
    }
    try {
      in.limit(in.limit() - FOOTER_BYTES);
      Dumped value = new RdbValues(in, charge).read(RdbReader.next(in));
      RdbReader.require(!in.hasRemaining());
      return value;
    } catch (BufferUnderflowException cut) {
      throw RdbReader.malformed();
    }
  }

  static long crc(ByteBuffer bytes, int length) {
    long crc = 0;
    for (int i = 0; i < length; i++) {
      crc = CRC_OF_BYTE[(int) (crc ^ bytes.get(i)) & 0xff] ^ (crc >>> Byte.SIZE);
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
}
