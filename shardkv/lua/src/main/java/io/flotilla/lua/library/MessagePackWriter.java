package io.flotilla.lua.library;

import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Meter;
import io.flotilla.lua.runtime.Numbers;
import java.nio.ByteOrder;

/** One call of {@code cmsgpack.pack}, which gives each value its shortest form. */
final class MessagePackWriter {
  /** A deeper table is written as nil, which also ends a cycle. */
  private static final int DEPTH_MAX = 16;

  private final Meter meter;
  private final Buffer out;

  private MessagePackWriter(Meter meter) {
    this.meter = meter;
    this.out = new Buffer(meter);
  }

  static String pack(Arguments args) {
    args.check(args.count() > 0, 0, "MessagePack pack needs input.");
    args.check(
        2 * args.count() <= BaseLibrary.RESULTS_MAX, 0, "Too many arguments for MessagePack pack.");
    MessagePackWriter writer = new MessagePackWriter(args.meter());
    for (Object value : args.after(0)) {
      writer.value(value, 0);
    }
    return writer.out.finish();
  }

  private void value(Object value, int depth) {
    if (value instanceof String text) {
      string(text);
    } else if (value instanceof Double number) {
      number(number);
    } else if (value instanceof Boolean flag) {
      tag(flag ? MessagePackTags.TRUE : MessagePackTags.FALSE);
    } else if (value instanceof LuaTable table && depth < DEPTH_MAX) {
      meter.descend(JsonWriter.LEVELS);
      table(table, depth + 1);
      meter.ascend(JsonWriter.LEVELS);
    } else {
      tag(MessagePackTags.NIL);
    }
  }

  private void string(String text) {
    if (text.length() <= MessagePackTags.SHORT_STRING_MAX) {
      tag(MessagePackTags.SHORT_STRING + text.length());
    } else {
      unsigned(MessagePackTags.STRING, 1, text.length());
    }
    out.add(text);
  }

  private void number(double number) {
    long whole = Numbers.toLong(number);
    if ((double) whole != number) {
      int size = (float) number == number ? Float.BYTES : Double.BYTES;
      tag(size == Float.BYTES ? MessagePackTags.FLOAT : MessagePackTags.DOUBLE);
      Binary.write(out, Binary.ofReal(number, size), size, ByteOrder.BIG_ENDIAN);
    } else if (whole >= MessagePackTags.SHORT_INTEGER_MIN && whole <= Byte.MAX_VALUE) {
      Binary.write(out, whole, 1, ByteOrder.BIG_ENDIAN);
    } else if (whole > 0) {
      unsigned(MessagePackTags.UNSIGNED, 1, whole);
    } else {
      // A negative number needs the bits of its complement, and one for the sign.
      sized(MessagePackTags.SIGNED, 1, whole, bitLength(~whole) + 1);
    }
  }

  /** A table is an array if its keys are 1 to n, and so is an empty one. */
  private void table(LuaTable table, int depth) {
    int count = 0;
    double highest = 0;
    for (Object key = table.nextKey(NIL); key != NIL; key = table.nextKey(key)) {
      count++;
      highest =
          key instanceof Double index && index >= 1 && index == Math.floor(index)
              ? Math.max(highest, index)
              : Double.POSITIVE_INFINITY;
    }
    if (highest == count) {
      header(MessagePackTags.SHORT_ARRAY, MessagePackTags.ARRAY, count);
      for (int i = 1; i <= count; i++) {
        value(table.get(i), depth);
      }
    } else {
      header(MessagePackTags.SHORT_MAP, MessagePackTags.MAP, count);
      for (Object key = table.nextKey(NIL); key != NIL; key = table.nextKey(key)) {
        value(key, depth);
        value(table.get(key), depth);
      }
    }
  }

  private void header(int shortTag, int firstTag, int count) {
    if (count <= MessagePackTags.SHORT_TABLE_MAX) {
      tag(shortTag + count);
    } else {
      unsigned(firstTag, 2, count);
    }
  }

  private void unsigned(int firstTag, int firstSize, long number) {
    sized(firstTag, firstSize, number, bitLength(number));
  }

  /** Writes the first tag of a series that has room for {@code bits}, and then the number. */
  private void sized(int firstTag, int firstSize, long number, int bits) {
    int doublings = 0;
    while (Byte.SIZE * (firstSize << doublings) < bits) {
      doublings++;
    }
    tag(firstTag + doublings);
    Binary.write(out, number, firstSize << doublings, ByteOrder.BIG_ENDIAN);
  }

  private static int bitLength(long number) {
    return Long.SIZE - Long.numberOfLeadingZeros(number);
  }

  private void tag(int tag) {
    out.add((char) tag);
  }
}
