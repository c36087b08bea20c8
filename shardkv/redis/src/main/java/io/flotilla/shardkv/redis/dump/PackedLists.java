package io.flotilla.shardkv.redis.dump;

import static io.flotilla.shardkv.redis.dump.RdbReader.bytes;
import static io.flotilla.shardkv.redis.dump.RdbReader.malformed;
import static io.flotilla.shardkv.redis.dump.RdbReader.next;
import static io.flotilla.shardkv.redis.dump.RdbReader.require;
import static io.flotilla.shardkv.redis.dump.RdbReader.signed;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/**
 * Decodes the three forms in which Redis packs the items of a small collection into one string. An
 * item that is packed as an integer becomes its decimal text again. Pure.
 */
final class PackedLists {
  private static final int END = 0xff;

  /** The count in a header if the items are too many for it. */
  private static final int UNCOUNTED = 0xffff;

  /** In a ziplist, four more bytes follow this as the length of the previous entry. */
  private static final int LONG_PREVIOUS = 0xfe;

  private PackedLists() {}

  /** The width of the integers, their number, and the integers. */
  static void intset(ByteString packed, Consumer<ByteString> items) {
    ByteBuffer in = packed.asReadOnlyByteBuffer();
    long width = signed(in, Integer.BYTES);
    long count = signed(in, Integer.BYTES);
    require((width == 2 || width == 4 || width == 8) && width * count == in.remaining());
    while (in.hasRemaining()) {
      items.accept(integer(in, (int) width));
    }
  }

  /** The form of Redis 7, in which each entry ends with its own length. */
  static void listpack(ByteString packed, Consumer<ByteString> items) {
    ByteBuffer in = packed.asReadOnlyByteBuffer();
    require(signed(in, Integer.BYTES) == packed.size());
    entries(in, items, first -> listpackEntry(first, in));
  }

  /** The form of Redis 6, in which each entry begins with the length of the previous one. */
  static void ziplist(ByteString packed, Consumer<ByteString> items) {
    ByteBuffer in = packed.asReadOnlyByteBuffer();
    require(signed(in, Integer.BYTES) == packed.size());
    require(signed(in, Integer.BYTES) < packed.size());
    entries(in, items, first -> ziplistEntry(first, in));
  }

  private static void entries(
      ByteBuffer in, Consumer<ByteString> items, IntFunction<ByteString> entry) {
    long count = signed(in, Short.BYTES) & UNCOUNTED;
    long found = 0;
    for (int first = next(in); first != END; first = next(in)) {
      items.accept(entry.apply(first));
      found++;
    }
    require(!in.hasRemaining() && (count == found || count == UNCOUNTED));
  }

  private static ByteString listpackEntry(int first, ByteBuffer in) {
    int start = in.position() - 1;
    ByteString item = listpackItem(first, in);
    int length = in.position() - start;
    // The length takes 7 bits a byte. Redis begins the third byte one number early.
    bytes(in, length < 1 << 7 ? 1 : length < (1 << 14) - 1 ? 2 : 3);
    return item;
  }

  private static ByteString listpackItem(int first, ByteBuffer in) {
    if (first < 0x80) {
      return DecimalValue.of(first);
    } else if (first < 0xc0) {
      return bytes(in, first & 0x3f);
    } else if (first < 0xe0) {
      int thirteenBits = ((first & 0x1f) << 8) | next(in);
      return DecimalValue.of(thirteenBits < 1 << 12 ? thirteenBits : thirteenBits - (1 << 13));
    } else if (first < 0xf0) {
      return bytes(in, ((first & 0x0f) << 8) | next(in));
    }
    return switch (first) {
      case 0xf0 -> bytes(in, signed(in, Integer.BYTES));
      case 0xf1 -> integer(in, 2);
      case 0xf2 -> integer(in, 3);
      case 0xf3 -> integer(in, 4);
      case 0xf4 -> integer(in, 8);
      default -> throw malformed();
    };
  }

  private static ByteString ziplistEntry(int previous, ByteBuffer in) {
    bytes(in, previous == LONG_PREVIOUS ? Integer.BYTES : 0);
    int first = next(in);
    if (first < 0x40) {
      return bytes(in, first);
    } else if (first < 0x80) {
      return bytes(in, ((first & 0x3f) << 8) | next(in));
    } else if (first > 0xf0 && first < 0xfe) {
      return DecimalValue.of(first - 0xf1);
    }
    return switch (first) {
      case 0x80 -> bytes(in, in.getInt());
      case 0xfe -> integer(in, 1);
      case 0xc0 -> integer(in, 2);
      case 0xf0 -> integer(in, 3);
      case 0xd0 -> integer(in, 4);
      case 0xe0 -> integer(in, 8);
      default -> throw malformed();
    };
  }

  private static ByteString integer(ByteBuffer in, int bytes) {
    return DecimalValue.of(signed(in, bytes));
  }
}
