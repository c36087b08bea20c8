package io.flotilla.shardkv.redis.commands;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Deadline;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntBinaryOperator;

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
    long start = Arguments.integer(request.word(2));
    long end = Arguments.integer(request.word(3));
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

  static Reply bitpos(Request request, Rows rows) {
    long bit = Arguments.integer(request.word(2));
    if (bit != 0 && bit != 1) {
      throw new CommandError("The bit argument must be 1 or 0.");
    }
    Optional<ByteString> value = rows.value(request.word(1));
    if (value.isEmpty()) {
      return Reply.of(bit == 1 ? -1 : 0);
    }
    Strings.Span bits = searched(request, value.get().size());
    rows.charge((bits.to() - bits.from()) / Byte.SIZE);
    byte[] bytes =
        value.get().substring(bits.from() / Byte.SIZE, (bits.to() + 7) / Byte.SIZE).toByteArray();
    int at = bits.from();
    while (at < bits.to()) {
      int fitting = bytes[at / Byte.SIZE - bits.from() / Byte.SIZE] ^ (bit == 1 ? 0 : -1);
      if ((fitting & mask(at)) != 0) {
        return Reply.of(at);
      }
      at = fitting == 0 ? (at / Byte.SIZE + 1) * Byte.SIZE : at + 1;
    }
    // Unless the request names an end, zeros follow the value.
    return Reply.of(bit == 0 && request.size() < 5 && bits.to() > 0 ? bits.to() : -1);
  }

  /** The bits that BITPOS looks at. */
  private static Strings.Span searched(Request request, int valueBytes) {
    if (request.size() > 6) {
      throw CommandError.syntax();
    }
    long start = request.size() > 3 ? Arguments.integer(request.word(3)) : 0;
    int width =
        switch (request.size() == 6 ? request.keyword(5) : "byte") {
          case "bit" -> 1;
          case "byte" -> Byte.SIZE;
          default -> throw CommandError.syntax();
        };
    long end = request.size() > 4 ? Arguments.integer(request.word(4)) : -1;
    int length = valueBytes * Byte.SIZE / width;
    // Unlike BITCOUNT, it takes a reversed range before the value for the first position.
    Strings.Span units =
        Strings.Span.of(start < 0 ? Math.max(0, start + length) : start, end, length);
    return new Strings.Span(units.from() * width, units.to() * width);
  }

  static Reply bitop(Request request, Rows rows) {
    IntBinaryOperator logic =
        switch (request.keyword(1)) {
          case "and" -> (left, right) -> left & right;
          case "or" -> (left, right) -> left | right;
          case "xor", "not" -> (left, right) -> left ^ right;
          default -> throw CommandError.syntax();
        };
    boolean isNot = request.keyword(1).equals("not");
    if (isNot && request.size() != 4) {
      throw new CommandError("BITOP NOT must be called with a single source key.");
    }
    List<ByteString> sources = request.words().stream().skip(3).map(rows::valueOrEmpty).toList();
    int length = sources.stream().mapToInt(ByteString::size).max().orElseThrow();
    rows.charge((long) length * sources.size());
    byte[] result = new byte[length];
    Arrays.fill(result, (byte) (isNot || request.keyword(1).equals("and") ? -1 : 0));
    for (ByteString source : sources) {
      byte[] bytes = source.toByteArray();
      for (int i = 0; i < length; i++) {
        result[i] = (byte) logic.applyAsInt(result[i], i < bytes.length ? bytes[i] : 0);
      }
    }
    if (length == 0) {
      rows.remove(request.word(2));
    } else {
      rows.put(request.word(2), ByteString.copyFrom(result), Deadline.NEVER);
    }
    return Reply.of(length);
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
