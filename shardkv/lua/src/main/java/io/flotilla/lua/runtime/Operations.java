package io.flotilla.lua.runtime;

import static io.flotilla.lua.runtime.Nil.NIL;

/** Indexing, comparison, concatenation and length, with their metamethods. */
public final class Operations {
  private static final int METATABLE_CHAIN_MAX = 100;

  private Operations() {}

  public static Object index(Run run, Object target, ValueOrigin origin, Object key) {
    Object holder = target;
    for (int i = 0; i < METATABLE_CHAIN_MAX; i++) {
      Object value = holder instanceof LuaTable table ? table.get(key) : NIL;
      if (value != NIL) {
        return value;
      }
      Object handler = run.metamethod(holder, "__index");
      if (handler instanceof LuaFunction) {
        return run.apply(handler, holder, key);
      } else if (handler == NIL && holder instanceof LuaTable) {
        return NIL;
      } else if (handler == NIL) {
        throw run.wrongType("index", holder, i == 0 ? origin : ValueOrigin.UNKNOWN);
      }
      run.meter().step(1);
      holder = handler;
    }
    throw run.fault("loop in gettable");
  }

  public static void assign(Run run, Object target, ValueOrigin origin, Object key, Object value) {
    Object holder = target;
    for (int i = 0; i < METATABLE_CHAIN_MAX; i++) {
      Object handler = run.metamethod(holder, "__newindex");
      if (holder instanceof LuaTable table
          && (handler == NIL || table.get(validKey(run, key)) != NIL)) {
        rawSet(run, table, key, value);
        return;
      } else if (handler instanceof LuaFunction) {
        run.apply(handler, holder, key, value);
        return;
      } else if (handler == NIL) {
        throw run.wrongType("index", holder, i == 0 ? origin : ValueOrigin.UNKNOWN);
      }
      run.meter().step(1);
      holder = handler;
    }
    throw run.fault("loop in settable");
  }

  public static void rawSet(Run run, LuaTable table, Object key, Object value) {
    table.writable(run).set(validKey(run, key), value);
  }

  private static Object validKey(Run run, Object key) {
    if (key == NIL || (key instanceof Double number && number.isNaN())) {
      throw run.fault(key == NIL ? "table index is nil" : "table index is NaN");
    }
    return key;
  }

  public static double length(Run run, Object value, ValueOrigin origin) {
    if (value instanceof String text) {
      return text.length();
    } else if (value instanceof LuaTable table) {
      return table.length();
    }
    throw run.wrongType("get length of", value, origin);
  }

  public static Object concat(
      Run run, Object left, ValueOrigin leftOrigin, Object right, ValueOrigin rightOrigin) {
    if (Values.isText(left) && Values.isText(right)) {
      String head = Values.toText(run.meter(), left);
      String tail = Values.toText(run.meter(), right);
      run.meter().allocateCopy((long) head.length() + tail.length());
      return head.concat(tail);
    }
    Object handler = eitherHandler(run, left, right, "__concat");
    if (handler != NIL) {
      return run.apply(handler, left, right);
    }
    throw Values.isText(left)
        ? run.wrongType("concatenate", right, rightOrigin)
        : run.wrongType("concatenate", left, leftOrigin);
  }

  public static boolean areEqual(Run run, Object left, Object right) {
    if (Values.areSame(run.meter(), left, right)) {
      return true;
    }
    Object handler = commonHandler(run, left, right, "__eq");
    return handler != NIL && Values.isTrue(run.apply(handler, left, right));
  }

  public static boolean isLess(Run run, Object first, Object second) {
    if (first instanceof Double x && second instanceof Double y) {
      return x < y;
    } else if (first instanceof String x && second instanceof String y) {
      return compare(run, x, y) < 0;
    }
    return Values.isTrue(run.apply(orderHandler(run, first, second), first, second));
  }

  public static boolean isAtMost(Run run, Object first, Object second) {
    if (first instanceof Double x && second instanceof Double y) {
      return x <= y;
    } else if (first instanceof String x && second instanceof String y) {
      return compare(run, x, y) <= 0;
    }
    Object handler = commonHandler(run, first, second, "__le");
    return handler != NIL
        ? Values.isTrue(run.apply(handler, first, second))
        : !Values.isTrue(run.apply(orderHandler(run, first, second), second, first));
  }

  private static int compare(Run run, String left, String right) {
    run.meter().scan(Math.min(left.length(), right.length()));
    return left.compareTo(right);
  }

  private static Object orderHandler(Run run, Object left, Object right) {
    Object handler = commonHandler(run, left, right, "__lt");
    if (handler != NIL) {
      return handler;
    }
    String one = Values.type(left);
    String other = Values.type(right);
    String types = one.equals(other) ? "two " + one + " values" : one + " with " + other;
    throw run.fault("attempt to compare " + types);
  }

  static Object eitherHandler(Run run, Object left, Object right, String event) {
    Object handler = run.metamethod(left, event);
    return handler != NIL ? handler : run.metamethod(right, event);
  }

  private static Object commonHandler(Run run, Object left, Object right, String event) {
    if (!(left instanceof LuaTable)) {
      return NIL;
    }
    Object handler = run.metamethod(left, event);
    return Values.areSame(run.meter(), handler, run.metamethod(right, event)) ? handler : NIL;
  }
}
