package io.flotilla.lua.runtime;

import static io.flotilla.lua.runtime.Nil.NIL;

import java.util.Arrays;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A table. Its methods ignore the metatable, and charge their work to the run that made the table.
 *
 * <p>The keys from 1 on are in an array while they fill more than half of it. Lua has the same
 * rule, and it decides the length of a list with holes. The other keys are in a chained hash table,
 * in the order of their insertion. A script can make these collide, so every probe costs a step.
 */
public final class LuaTable implements Holder {
  private static final int HEADER_BYTES = 80;
  private static final int ENTRY_BYTES = 2 * Meter.VALUE_BYTES + 2 * Integer.BYTES;
  private static final int GOLDEN_RATIO = 0x9E3779B9;
  private static final int[] NO_LINKS = {};
  private static final int ABSENT = -1;
  private static final int VALUES_PER_STEP = 8;

  private final Meter meter;
  private final int id;
  private Object metatable = NIL;
  private boolean isReadOnly;
  private Object[] array = Values.NONE;

  /** A removed key stays here with the value nil, so that a traversal can go on from it. */
  private Object[] keys = Values.NONE;

  private Object[] values = Values.NONE;
  private int[] firstInBucket = NO_LINKS;
  private int[] nextInBucket = NO_LINKS;
  private int entryCount;

  LuaTable(Meter meter, int id) {
    meter.allocate(HEADER_BYTES);
    this.meter = meter;
    this.id = id;
  }

  /** Returns a table that belongs to no run. It must be frozen before a script sees it. */
  public static LuaTable library() {
    return new LuaTable(new Meter(new Limits(Long.MAX_VALUE, Long.MAX_VALUE)), 0);
  }

  /** Adds a function, whose body returns one value or an {@code Object[]}. */
  public void define(String name, Function<Arguments, Object> body) {
    set(name, new Builtin(name.hashCode(), body));
  }

  /** Makes a library and the tables in it read-only, so that threads can share them. */
  public void freeze() {
    if (isReadOnly) {
      return;
    }
    isReadOnly = true;
    Stream.of(array, values, new Object[] {metatable})
        .flatMap(Arrays::stream)
        .filter(LuaTable.class::isInstance)
        .forEach(inner -> ((LuaTable) inner).freeze());
  }

  /** Returns this table if the script may change it, and otherwise raises an error. */
  public LuaTable writable(Run run) {
    // SAFETY lua-libraries-are-read-only: one script could change what all others call
    if (isReadOnly) {
      throw run.fault("Attempt to modify a readonly table");
    }
    return this;
  }

  @Override
  public long textBytes() {
    charge(1 + (array.length + 2L * keys.length) / VALUES_PER_STEP);
    return Meter.textBytes(array) + Meter.textBytes(keys) + Meter.textBytes(values);
  }

  int id() {
    return id;
  }

  /** Returns a table or nil. */
  public Object metatable() {
    return metatable;
  }

  public void setMetatable(Object metatable) {
    this.metatable = metatable;
  }

  public Object get(int index) {
    return isInArray(index) ? array[index - 1] : get(Double.valueOf(index));
  }

  public Object get(Object key) {
    int index = asIndex(key);
    if (isInArray(index)) {
      return array[index - 1];
    }
    int entry = find(key);
    return entry == ABSENT ? NIL : values[entry];
  }

  public void set(int index, Object value) {
    set(Double.valueOf(index), value);
  }

  /** Sets or removes a key, which must be neither nil nor NaN. */
  public void set(Object key, Object value) {
    if (isReadOnly) {
      throw new IllegalStateException("the table is read-only");
    }
    int index = asIndex(key);
    if (isInArray(index)) {
      array[index - 1] = value;
      return;
    }
    int entry = find(key);
    if (entry != ABSENT) {
      values[entry] = value;
    } else if (value != NIL && entryCount < keys.length) {
      append(key, value);
    } else if (value != NIL) {
      makeRoomFor(key);
      set(key, value);
    }
  }

  public void add(Object value) {
    set(length() + 1, value);
  }

  /** Returns an index that has a value, or is 0, and whose successor has none. */
  public int length() {
    int present = 0;
    int absent = array.length;
    if (absent == 0 || array[absent - 1] != NIL) {
      present = absent++;
      while (get(absent) != NIL) {
        present = absent;
        absent += absent < Integer.MAX_VALUE / 4 ? absent : 1;
      }
    }
    charge(magnitude(absent - present) / 2);
    while (absent - present > 1) {
      int middle = (present + absent) >>> 1;
      if (get(middle) == NIL) {
        absent = middle;
      } else {
        present = middle;
      }
    }
    return present;
  }

  /** Tells whether a traversal can go on from a key. */
  public boolean canFollow(Object key) {
    return key == NIL || isInArray(asIndex(key)) || find(key) != ABSENT;
  }

  /** Returns the key after the given one. Nil stands before the first key and after the last. */
  public Object nextKey(Object key) {
    int position = asIndex(key);
    if (key != NIL && !isInArray(position)) {
      position = array.length + find(key) + 1;
    }
    for (; position < array.length + entryCount; position++) {
      charge(1);
      if (position < array.length && array[position] != NIL) {
        return position + 1.0;
      } else if (position >= array.length && values[position - array.length] != NIL) {
        return keys[position - array.length];
      }
    }
    return NIL;
  }

  /** Makes room for the keys from 1 to {@code arrayLength}, and for some others. */
  public void resize(int arrayLength, int others) {
    Object[] oldArray = array;
    Object[] oldKeys = keys;
    Object[] oldValues = values;
    int oldCount = entryCount;
    if (arrayLength != array.length) {
      meter.allocateValues(arrayLength);
      array = Arrays.copyOf(array, arrayLength);
      Arrays.fill(array, Math.min(oldArray.length, arrayLength), arrayLength, NIL);
    }
    if (others > 0 || keys.length > 0) {
      clearEntries(others == 0 ? 0 : 1 << magnitude(others));
    }
    for (int i = arrayLength; i < oldArray.length; i++) {
      set(i + 1, oldArray[i]);
    }
    for (int i = 0; i < oldCount; i++) {
      set(oldKeys[i], oldValues[i]);
    }
  }

  private void clearEntries(int capacity) {
    meter.allocate(HEADER_BYTES + (long) ENTRY_BYTES * capacity);
    keys = new Object[capacity];
    values = new Object[capacity];
    firstInBucket = new int[capacity];
    nextInBucket = new int[capacity];
    Arrays.fill(firstInBucket, ABSENT);
    entryCount = 0;
  }

  private void makeRoomFor(Object newKey) {
    charge(4L + array.length + entryCount);
    int[] keysByMagnitude = new int[Integer.SIZE + 1];
    keysByMagnitude[magnitude(asIndex(newKey))]++;
    int total = 1;
    for (int i = 0; i < array.length + entryCount; i++) {
      int entry = i - array.length;
      if ((entry < 0 ? array[i] : values[entry]) != NIL) {
        keysByMagnitude[magnitude(entry < 0 ? i + 1 : asIndex(keys[entry]))]++;
        total++;
      }
    }
    int arrayLength = 0;
    int others = total;
    int covered = 0;
    for (int length = 1; length / 2 < total; length *= 2) {
      covered += keysByMagnitude[magnitude(length)];
      if (covered > length / 2) {
        arrayLength = length;
        others = total - covered;
      }
    }
    // Without spare room, a table whose keys come and go would be rebuilt for each of them.
    resize(arrayLength, others + others / 5);
  }

  private void append(Object key, Object value) {
    int bucket = bucket(key);
    keys[entryCount] = key;
    values[entryCount] = value;
    nextInBucket[entryCount] = firstInBucket[bucket];
    firstInBucket[bucket] = entryCount++;
  }

  private int find(Object key) {
    int entry = entryCount == 0 ? ABSENT : firstInBucket[bucket(key)];
    for (; entry != ABSENT; entry = nextInBucket[entry]) {
      charge(1);
      if (isReadOnly ? key.equals(keys[entry]) : Values.areSame(meter, key, keys[entry])) {
        break;
      }
    }
    return entry;
  }

  private int bucket(Object key) {
    // The shift drops the only bit in which the hash codes of the equal keys 0 and -0 differ.
    long spread = Integer.toUnsignedLong((Values.hash(key) << 1) * GOLDEN_RATIO);
    return (int) ((spread * keys.length) >>> Integer.SIZE);
  }

  /** A library is small, and the threads that share it must not write to its meter. */
  private void charge(long steps) {
    if (!isReadOnly) {
      meter.step(steps);
    }
  }

  private boolean isInArray(int index) {
    return index > 0 && index <= array.length;
  }

  /** Returns the key if it is a positive integer, and otherwise 0. */
  private static int asIndex(Object key) {
    return key instanceof Double number && number > 0 && number.intValue() == number
        ? number.intValue()
        : 0;
  }

  /** Returns the binary logarithm, rounded up. For 0 it returns 32, which no array reaches. */
  private static int magnitude(int count) {
    return Integer.SIZE - Integer.numberOfLeadingZeros(count - 1);
  }
}
