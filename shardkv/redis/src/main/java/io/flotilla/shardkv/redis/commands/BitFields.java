package io.flotilla.shardkv.redis.commands;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** BITFIELD and BITFIELD_RO, which see a value as integers of any width at any bit. Pure. */
final class BitFields {
  private static final int FIELD_WORK = 100;

  /** A write cuts the value and joins it again, without copying it. */
  private static final int WRITE_WORK = 2_000;

  private enum Action {
    GET,
    SET,
    INCRBY
  }

  private enum Overflow {
    WRAP,
    SAT,
    FAIL
  }

  private record Operation(Action action, Field field, long operand, Overflow overflow) {
    /** What a write leaves in a field that held {@code old}, or nothing if it fails. */
    OptionalLong outcome(long old) {
      long base = action == Action.SET ? 0 : old;
      long sum = base + operand;
      boolean isExact = (sum < base) == (operand < 0);
      if (isExact && field.wrap(sum) == sum) {
        return OptionalLong.of(sum);
      }
      // Redis takes a negative value for an unsigned field as a very large one.
      boolean isTooLarge = operand > 0 || (action == Action.SET && !field.isSigned());
      return switch (overflow) {
        case WRAP -> OptionalLong.of(field.wrap(sum));
        case SAT -> OptionalLong.of(isTooLarge ? field.max() : field.min());
        case FAIL -> OptionalLong.empty();
      };
    }
  }

  private record Field(boolean isSigned, int width, long offset) {
    long max() {
      return Long.MAX_VALUE >> (Long.SIZE - width - (isSigned ? 0 : 1));
    }

    long min() {
      return isSigned ? ~max() : 0;
    }

    /** The number that the lowest bits of {@code bits} are in this field. */
    long wrap(long bits) {
      int unused = Long.SIZE - width;
      return isSigned ? (bits << unused) >> unused : bits & max();
    }

    long lastByte() {
      return (offset + width - 1) / Byte.SIZE;
    }

    long read(ByteString value) {
      byte[] bytes = bytes(value);
      long bits = 0;
      for (int i = 0; i < width; i++) {
        bits = (bits << 1) | ((bytes[index(i)] & Bits.mask(offset + i)) == 0 ? 0 : 1);
      }
      return wrap(bits);
    }

    /** The value with those bits of the field inverted that are set in {@code bits}. */
    ByteString flip(ByteString value, long bits) {
      byte[] bytes = bytes(value);
      for (int i = 0; i < width; i++) {
        if (((bits >> (width - 1 - i)) & 1) != 0) {
          bytes[index(i)] ^= (byte) Bits.mask(offset + i);
        }
      }
      return Strings.overwritten(value, offset / Byte.SIZE, ByteString.copyFrom(bytes));
    }

    /** The bytes that the field touches. */
    private byte[] bytes(ByteString value) {
      byte[] bytes = new byte[index(width - 1) + 1];
      for (int i = 0; i < bytes.length; i++) {
        bytes[i] = (byte) Bits.byteAt(value, offset + (long) Byte.SIZE * i);
      }
      return bytes;
    }

    private int index(int bit) {
      return ((int) (offset % Byte.SIZE) + bit) / Byte.SIZE;
    }
  }

  private BitFields() {}

  static Reply bitfield(Request request, Rows rows) {
    List<Operation> operations = operations(request);
    List<Operation> writes = operations.stream().filter(it -> it.action() != Action.GET).toList();
    if (!writes.isEmpty() && request.keyword(0).equals("bitfield_ro")) {
      throw new CommandError("BITFIELD_RO only supports the GET subcommand");
    }
    ByteString value = rows.valueOrEmpty(request.word(1));
    rows.charge((long) FIELD_WORK * operations.size() + (long) WRITE_WORK * writes.size());
    // The value grows even for a write that fails.
    long lastByte = writes.stream().mapToLong(it -> it.field().lastByte()).max().orElse(-1);
    boolean isChanged = lastByte >= value.size();
    if (isChanged) {
      value = Strings.overwritten(value, lastByte + 1, ByteString.EMPTY);
    }
    List<Reply> replies = new ArrayList<>();
    for (Operation operation : operations) {
      long old = operation.field().read(value);
      OptionalLong outcome =
          operation.action() == Action.GET ? OptionalLong.of(old) : operation.outcome(old);
      long now = outcome.orElse(old);
      if (now != old) {
        value = operation.field().flip(value, old ^ now);
        isChanged = true;
      }
      replies.add(
          outcome.isEmpty() ? Reply.NIL : Reply.of(operation.action() == Action.SET ? old : now));
    }
    if (isChanged) {
      rows.replace(request.word(1), value);
    }
    return new Reply.Array(replies);
  }

  private static List<Operation> operations(Request request) {
    List<Operation> operations = new ArrayList<>();
    Overflow overflow = Overflow.WRAP;
    int at = 2;
    while (at < request.size()) {
      String name = request.keyword(at);
      int left = request.size() - at;
      if (name.equals("overflow") && left >= 2) {
        overflow = overflow(request.keyword(at + 1));
        at += 2;
      } else if (name.equals("get") && left >= 3) {
        operations.add(new Operation(Action.GET, field(request, at + 1), 0, overflow));
        at += 3;
      } else if ((name.equals("set") || name.equals("incrby")) && left >= 4) {
        Action action = name.equals("set") ? Action.SET : Action.INCRBY;
        Field field = field(request, at + 1);
        operations.add(
            new Operation(action, field, Arguments.integer(request.word(at + 3)), overflow));
        at += 4;
      } else {
        throw CommandError.syntax();
      }
    }
    return operations;
  }

  private static Overflow overflow(String name) {
    return switch (name) {
      case "wrap" -> Overflow.WRAP;
      case "sat" -> Overflow.SAT;
      case "fail" -> Overflow.FAIL;
      default -> throw new CommandError("Invalid OVERFLOW type specified");
    };
  }

  /** Reads a type such as {@code u8}, and an offset, which counts fields if it begins with #. */
  private static Field field(Request request, int at) {
    boolean isSigned = request.text(at).startsWith("i");
    long width =
        isSigned || request.text(at).startsWith("u")
            ? DecimalValue.parse(request.word(at).substring(1)).orElse(0)
            : 0;
    if (width < 1 || width > (isSigned ? Long.SIZE : Long.SIZE - 1)) {
      throw new CommandError(
          "Invalid bitfield type. Use something like i16 u8. Note that u64 is not supported but i64 is.");
    }
    ByteString offset = request.word(at + 1);
    return new Field(
        isSigned,
        (int) width,
        request.text(at + 1).startsWith("#")
            ? Bits.offset(offset.substring(1), (int) width)
            : Bits.offset(offset, 1));
  }
}
