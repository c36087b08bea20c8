package io.flotilla.lua.library;

import static io.flotilla.lua.library.MessagePackTags.ARRAY;
import static io.flotilla.lua.library.MessagePackTags.DOUBLE;
import static io.flotilla.lua.library.MessagePackTags.FALSE;
import static io.flotilla.lua.library.MessagePackTags.FLOAT;
import static io.flotilla.lua.library.MessagePackTags.MAP;
import static io.flotilla.lua.library.MessagePackTags.SHORT_ARRAY;
import static io.flotilla.lua.library.MessagePackTags.SHORT_MAP;
import static io.flotilla.lua.library.MessagePackTags.SHORT_STRING;
import static io.flotilla.lua.library.MessagePackTags.SIGNED;
import static io.flotilla.lua.library.MessagePackTags.STRING;
import static io.flotilla.lua.library.MessagePackTags.TRUE;
import static io.flotilla.lua.library.MessagePackTags.UNSIGNED;
import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Operations;
import io.flotilla.lua.runtime.Run;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * One call of {@code cmsgpack.unpack} or its forms. A length in the input reserves no memory, so a
 * forged one only makes the input end too early.
 */
final class MessagePackReader {
  private static final int VALUE_STEPS = 3;

  private final Run run;
  private final String data;
  private int position;

  private MessagePackReader(Run run, String data, int position) {
    this.run = run;
    this.data = data;
    this.position = position;
  }

  /**
   * Returns where the input goes on, or -1 at its end, and then up to {@code limit} values. If the
   * limit and the offset are both 0, it returns all values and nothing else.
   */
  static Object[] unpack(Arguments args, long limit, long offset) {
    String data = args.string(1);
    Run run = args.run();
    if (offset < 0 || limit < 0) {
      // Redis names the length of the input in place of the limit.
      String request = "offset of " + (int) offset + " and limit of " + data.length();
      throw run.error("Invalid request to unpack with " + request + ".");
    } else if (offset > data.length()) {
      throw run.error(
          "Start offset " + (int) offset + " greater than input length " + data.length() + ".");
    }
    boolean wantsAll = limit == 0 && offset == 0;
    MessagePackReader reader = new MessagePackReader(run, data, (int) offset);
    List<Object> results = new ArrayList<>();
    while (reader.position < data.length() && (wantsAll || results.size() < limit)) {
      if (results.size() + 1 >= BaseLibrary.RESULTS_MAX) {
        throw run.error(
            "stack overflow (too many return values at once; use unpack_one or unpack_limit instead.)");
      }
      results.add(reader.value());
    }
    if (!wantsAll) {
      results.add(0, reader.position == data.length() ? -1.0 : reader.position);
    }
    return results.toArray();
  }

  private Object value() {
    run.meter().step(VALUE_STEPS);
    int tag = (int) read(1);
    if ((byte) tag >= MessagePackTags.SHORT_INTEGER_MIN) {
      return (double) (byte) tag;
    } else if (tag < SHORT_ARRAY) {
      return table(tag - SHORT_MAP, /* hasKeys= */ true);
    } else if (tag < SHORT_STRING) {
      return table(tag - SHORT_ARRAY, /* hasKeys= */ false);
    } else if (tag < MessagePackTags.NIL) {
      return string(tag - SHORT_STRING);
    }
    return switch (tag) {
      case MessagePackTags.NIL -> NIL;
      case FALSE, TRUE -> tag == TRUE;
      case FLOAT -> Binary.toReal(read(Float.BYTES), Float.BYTES);
      case DOUBLE -> Binary.toReal(read(Double.BYTES), Double.BYTES);
      // As in Redis, a number from 2^63 on becomes negative.
      case UNSIGNED, UNSIGNED + 1, UNSIGNED + 2, UNSIGNED + 3 ->
          (double) read(1 << (tag - UNSIGNED));
      case SIGNED, SIGNED + 1, SIGNED + 2, SIGNED + 3 -> signed(1 << (tag - SIGNED));
      case STRING, STRING + 1, STRING + 2 -> string(read(1 << (tag - STRING)));
      case ARRAY, ARRAY + 1 -> table(read(2 << (tag - ARRAY)), /* hasKeys= */ false);
      case MAP, MAP + 1 -> table(read(2 << (tag - MAP)), /* hasKeys= */ true);
      default -> throw run.error("Bad data format in input.");
    };
  }

  private LuaTable table(long count, boolean hasKeys) {
    run.meter().descend(JsonWriter.LEVELS);
    LuaTable table = run.newTable();
    for (long i = 1; i <= count; i++) {
      Object key = hasKeys ? value() : Double.valueOf((double) i);
      Object value = value();
      if (value == NIL) {
        // Lua makes room even for a nil, which decides the length of a list with holes.
        Operations.rawSet(run, table, key, true);
      }
      Operations.rawSet(run, table, key, value);
    }
    run.meter().ascend(JsonWriter.LEVELS);
    return table;
  }

  private String string(long length) {
    int start = take(length);
    return Buffer.substring(run.meter(), data, start, position);
  }

  private double signed(int size) {
    return (double) Binary.signed(read(size), size);
  }

  private long read(int size) {
    return Binary.read(data, take(size), size, ByteOrder.BIG_ENDIAN);
  }

  /** Passes over some bytes, and returns where they begin. */
  private int take(long count) {
    if (count > data.length() - position) {
      throw run.error("Missing bytes in input.");
    }
    int start = position;
    position += (int) count;
    return start;
  }
}
