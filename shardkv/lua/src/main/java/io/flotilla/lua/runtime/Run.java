package io.flotilla.lua.runtime;

import static io.flotilla.lua.runtime.Nil.NIL;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** All the state of one run of a script. It belongs to one thread. */
public final class Run {
  private static final int CALL_STEPS = 3;

  private final LuaTable globals;
  private final LuaTable stringMetatable;
  private final Meter meter;
  private final Object host;
  private final Map<String, Object> definitions = new LinkedHashMap<>();
  private final List<Holder> holders = new ArrayList<>();
  private final Rand48 random = new Rand48();
  private String scriptName = "";
  private int lastId;

  /** The current line of each active function up to {@link #top}, or 0 if it has none. */
  private int[] lines = new int[8];

  private int top;

  public Run(LuaTable globals, LuaTable stringMetatable, Limits limits, Object host) {
    this.globals = globals;
    this.stringMetatable = stringMetatable;
    this.meter = new Meter(limits);
    this.host = host;
  }

  public Meter meter() {
    return meter;
  }

  public <T> T host(Class<T> type) {
    return type.cast(host);
  }

  public Rand48 random() {
    return random;
  }

  public LuaTable globals() {
    return globals;
  }

  /** Adds a global variable that only this run sees. */
  public void define(String name, Object value) {
    definitions.put(name, value);
  }

  public Object definition(String name) {
    return definitions.getOrDefault(name, NIL);
  }

  /** Returns an identity for a new table or function. */
  public int nextId() {
    return ++lastId;
  }

  public LuaTable newTable() {
    return keep(new LuaTable(meter, nextId()));
  }

  /** Makes all later collections count the strings of {@code holder}. */
  public <T extends Holder> T keep(T holder) {
    holders.add(holder);
    return holder;
  }

  /**
   * Gives back the memory of the strings that the script can no longer reach.
   *
   * @param stackBytes at least the memory of the strings that only the stack holds
   */
  public void collect(long stackBytes) {
    meter.step(holders.size());
    long reachable = stackBytes;
    for (Holder holder : holders) {
      reachable += holder.textBytes();
    }
    meter.keepText(reachable);
  }

  /** Returns the metatable of any value, or nil. */
  public Object metatable(Object value) {
    if (value instanceof LuaTable table) {
      return table.metatable();
    }
    return value instanceof String ? stringMetatable : NIL;
  }

  public Object metamethod(Object value, String event) {
    return metatable(value) instanceof LuaTable metatable ? metatable.get(event) : NIL;
  }

  /** Calls the main function of a script, and returns its first result. */
  public Object execute(String name, LuaFunction main) {
    scriptName = name;
    return apply(main);
  }

  /** Calls a value, and returns its first result. */
  public Object apply(Object callee, Object... arguments) {
    return Values.first(call(callee, ValueOrigin.UNKNOWN, arguments));
  }

  /** Calls a value, and returns its results. */
  public Object call(Object callee, ValueOrigin origin, Object[] arguments) {
    meter.step(CALL_STEPS + arguments.length);
    if (callee instanceof LuaFunction function) {
      int caller = top;
      pushCall();
      Object results = function.invoke(this, origin, arguments);
      top = caller;
      return results;
    }
    if (metamethod(callee, "__call") instanceof LuaFunction handler) {
      return call(handler, origin, Values.prepend(callee, arguments));
    }
    throw wrongType("call", callee, origin);
  }

  /**
   * Calls a value, and returns either true and its results, or false and what {@code handler} makes
   * of its error.
   */
  public Object[] callProtected(Object callee, Object[] arguments, UnaryOperator<Object> handler) {
    int caller = top;
    int levels = meter.levels();
    try {
      Object[] results = Values.all(call(callee, ValueOrigin.UNKNOWN, arguments));
      meter.step(results.length);
      return Values.prepend(true, results);
    } catch (LuaError error) {
      top = caller;
      meter.unwindTo(levels);
      return new Object[] {false, handler.apply(error.value())};
    }
  }

  /** Adds an entry to the stack of lines, which lasts until the current call returns. */
  public void pushCall() {
    if (++top == lines.length) {
      lines = Arrays.copyOf(lines, 2 * top);
    }
    lines[top] = 0;
  }

  /** Notes the line of an operation that may fail or call a function. */
  public Run at(int line) {
    lines[top] = line;
    return this;
  }

  /** Returns the line that the script has reached. */
  public int line() {
    int call = top;
    while (call > 0 && lines[call] == 0) {
      call--;
    }
    return lines[call];
  }

  /** Returns an error that carries any value. */
  public LuaError raise(Object value) {
    return new LuaError(value, line());
  }

  /** Returns the error of a Java function, which names the line that called it. */
  public LuaError error(String message) {
    return error(message, 1);
  }

  /**
   * Returns an error that names a line of the function that is {@code level} calls above the
   * running one.
   */
  public LuaError error(String message, int level) {
    int line = level < top ? lines[top - level] : 0;
    String text = line == 0 ? message : scriptName + ":" + line + ": " + message;
    meter.allocateString(text.length());
    return raise(text);
  }

  /** Returns the error of an operation of the running function. */
  public LuaError fault(String message) {
    return error(message, 0);
  }

  LuaError wrongType(String action, Object value, ValueOrigin origin) {
    String what = "a " + Values.type(value) + " value";
    if (!origin.kind().isEmpty()) {
      what = origin.kind() + " '" + origin.name() + "' (" + what + ")";
    }
    return fault("attempt to " + action + " " + what);
  }
}
