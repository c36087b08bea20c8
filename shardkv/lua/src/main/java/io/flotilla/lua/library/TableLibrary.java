package io.flotilla.lua.library;

import static io.flotilla.lua.runtime.Nil.NIL;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Operations;
import io.flotilla.lua.runtime.Run;
import io.flotilla.lua.runtime.Values;
import java.util.Arrays;

/** The library {@code table}. */
final class TableLibrary {
  private TableLibrary() {}

  static LuaTable create() {
    LuaTable library = LuaTable.library();
    library.define("getn", args -> (double) args.table(1).length());
    library.define("maxn", TableLibrary::highestKey);
    library.define("insert", TableLibrary::insert);
    library.define("remove", TableLibrary::remove);
    library.define("concat", TableLibrary::concat);
    library.define("sort", TableLibrary::sort);
    Globals.leaveOut(library, "foreach", "foreachi");
    library.define(
        "setn",
        args -> {
          throw args.run().error("'setn' is obsolete");
        });
    return library;
  }

  private static Object highestKey(Arguments args) {
    LuaTable table = args.table(1);
    double highest = 0;
    for (Object key = table.nextKey(NIL); key != NIL; key = table.nextKey(key)) {
      args.meter().step(1);
      highest = key instanceof Double number ? Math.max(highest, number) : highest;
    }
    return highest;
  }

  private static Object insert(Arguments args) {
    LuaTable table = args.table(1).writable(args.run());
    if (args.count() != 2 && args.count() != 3) {
      throw args.run().error("wrong number of arguments to 'insert'");
    }
    int end = table.length() + 1;
    int position = args.count() == 2 ? end : args.integer(2);
    for (int i = end; i > position; i--) {
      args.meter().step(1);
      table.set(i, table.get(i - 1));
    }
    table.set(position, args.get(args.count()));
    return Values.NONE;
  }

  private static Object remove(Arguments args) {
    LuaTable table = args.table(1).writable(args.run());
    int last = table.length();
    int position = args.integer(2, last);
    if (position < 1 || position > last) {
      return Values.NONE;
    }
    args.meter().step(last - position);
    Object removed = table.get(position);
    for (int i = position; i < last; i++) {
      table.set(i, table.get(i + 1));
    }
    table.set(last, NIL);
    return removed;
  }

  private static Object concat(Arguments args) {
    String separator = args.get(2) == NIL ? "" : args.string(2);
    LuaTable table = args.table(1);
    int first = args.integer(3, 1);
    int last = args.integer(4, table.length());
    Buffer text = new Buffer(args.meter());
    for (long i = first; i <= last; i++) {
      Object item = table.get((int) i);
      if (!Values.isText(item)) {
        String what = "(" + Values.type(item) + ") at index " + i;
        throw args.run().error("invalid value " + what + " in table for 'concat'");
      }
      text.add(Values.toText(args.meter(), item));
      text.add(i < last ? separator : "");
    }
    return text.finish();
  }

  /**
   * This is a merge sort, which needs no recursion and ends even if the order contradicts itself.
   */
  private static Object sort(Arguments args) {
    Run run = args.run();
    LuaTable table = args.table(1).writable(run);
    Object order = args.get(2) == NIL ? NIL : args.function(2);
    int length = table.length();
    run.meter().allocateValues(length);
    Object[] items = new Object[length];
    Arrays.setAll(items, i -> table.get(i + 1));
    for (int width = 1; width < length; width *= 2) {
      run.meter().step(2L * length);
      items = mergePairs(run, order, items, width);
    }
    for (int i = 0; i < length; i++) {
      table.set(i + 1, items[i]);
    }
    return Values.NONE;
  }

  /** Merges sorted stretches of the given width into stretches of twice that width. */
  private static Object[] mergePairs(Run run, Object order, Object[] items, int width) {
    Object[] merged = new Object[items.length];
    for (int start = 0; start < items.length; start += 2 * width) {
      int middle = Math.min(start + width, items.length);
      int end = Math.min(middle + width, items.length);
      int left = start;
      int right = middle;
      for (int i = start; i < end; i++) {
        boolean isRightNext =
            left == middle || (right < end && precedes(run, order, items[right], items[left]));
        merged[i] = isRightNext ? items[right++] : items[left++];
      }
    }
    return merged;
  }

  private static boolean precedes(Run run, Object order, Object x, Object y) {
    return order == NIL ? Operations.isLess(run, x, y) : Values.isTrue(run.apply(order, x, y));
  }
}
