package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.BitSet;
import java.util.Optional;

/** The commands that see a value as bits. Bit 0 is the highest of the first byte. Pure. */
final class Bits {
  /** Redis has values of up to 512 MiB, and reading beyond a value is no error. */
  private static final long OFFSET_MAX = (1L << 32) - 1;

  private Bits() {}

  static Reply getbit(Request request, Rows rows) {
    long offset = offset(request.word(2), 1);
    return Reply.of(
        (byteAt(rows.valueOrEmpty(request.word(1)), offset) & mask(offset)) == 0 ? 0 : 1);
  }

  static Reply setbit(Request request, Rows rows) {
    long offset = offset(request.word(2), 1);
    boolean isOn = request.text(3).equals("1");
    if (!isOn && !request.text(3).equals("0")) {
      throw new CommandError("bit is not an integer or out of range");
    }
    ByteString value = rows.valueOrEmpty(request.word(1));
    int old = byteAt(value, offset);
    int changed = isOn ? old | mask(offset) : old & ~mask(offset);
    if (changed != old || offset / Byte.SIZE >= value.size()) {
      ByteString part = ByteString.copyFrom(new byte[] {(byte) changed});
      rows.replace(request.word(1), Strings.overwritten(value, offset / Byte.SIZE, part));
    }
    return Reply.of((old & mask(offset)) == 0 ? 0 : 1);
  }

  static Reply bitcount(Request request, Rows rows) {
    Optional<ByteString> value = rows.value(request.word(1));
    if (value.isEmpty()) {
      return Reply.of(0);
    }
    Strings.Span bits = span(request, value.get().size());
    int end = (bits.to() + Byte.SIZE - 1) / Byte.SIZE;
    ByteString part = value.get().substring(bits.from() / Byte.SIZE, end);
    rows.charge(part.size());
    byte[] bytes = part.toByteArray();
    if (bytes.length > 0) {
      bytes[0] &= (byte) (0xff >> (bits.from() % Byte.SIZE));
      bytes[bytes.length - 1] &= (byte) (0xff << (end * Byte.SIZE - bits.to()));
    }
    return Reply.of(BitSet.valueOf(bytes).cardinality());
  }

  /** The bits that BITCOUNT counts. */
  private static Strings.Span span(Request request, int valueBytes) {
    if (request.size() == 2) {
      return new Strings.Span(0, valueBytes * Byte.SIZE);
    }
    if (request.size() != 4 && request.size() != 5) {
      throw CommandError.syntax();
    }
    long start = Counters.integer(request.word(2));
    long end = Counters.integer(request.word(3));
    String unit = request.size() == 5 ? request.keyword(4) : "byte";
    if (unit.equals("bit")) {
      return Strings.Span.of(start, end, valueBytes * Byte.SIZE);
    }
    // Redis answers a reversed range from the end before it looks at the unit.
    if (!unit.equals("byte") && !(start < 0 && start > end)) {
      throw CommandError.syntax();
    }
    Strings.Span bytes = Strings.Span.of(start, end, valueBytes);
    return new Strings.Span(bytes.from() * Byte.SIZE, bytes.to() * Byte.SIZE);
  }

  /** Reads an offset that counts units of {@code width} bits, and returns it in bits. */
  static long offset(ByteString word, int width) {
    long offset = DecimalValue.parse(word).orElse(-1);
    if (offset < 0 || offset > OFFSET_MAX / width) {
      throw new CommandError("bit offset is not an integer or out of range");
    }
    return offset * width;
  }

  static int byteAt(ByteString value, long offset) {
    return offset / Byte.SIZE < value.size() ? value.byteAt((int) (offset / Byte.SIZE)) & 0xff : 0;
  }

  static int mask(long offset) {
    return 0x80 >> (offset % Byte.SIZE);
  }
}
