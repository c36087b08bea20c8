package io.flotilla.lua.runtime;

/** Counts the steps, the memory and the stack of one run, and ends the run when one is used up. */
public final class Meter {
  /** The size of a reference, and of the boxed number that it may keep alive. */
  public static final int VALUE_BYTES = 32;

  /**
   * A level stands for up to about 160 bytes of Java frames. So a stack of 512 KiB has room for all
   * levels, for the JVM's guard pages and for the host.
   */
  private static final int LEVELS_MAX = 1_800;

  /** The JVM needs up to microseconds to pass an exception through a compiled frame. */
  private static final int STEPS_PER_UNWOUND_LEVEL = 20;

  private static final int BYTES_PER_STEP = 16;
  private static final int COPIED_BYTES_PER_STEP = 128;
  private static final int STRING_HEADER_BYTES = 48;

  /** A collection is not worth its steps for less than this part of the limit. */
  private static final int COLLECTED_SHARE = 32;

  /** Below this bound, no string or table can outgrow a Java array. */
  private static final long BYTES_MAX = 1 << 30;

  private final long stepsMax;
  private final long bytesMax;
  private long steps;
  private long bytes;

  /** The part of {@link #bytes} that a collection may give back. */
  private long textBytes;

  private int levels;

  Meter(Limits limits) {
    stepsMax = limits.steps();
    bytesMax = Math.min(limits.bytes(), BYTES_MAX);
  }

  public long steps() {
    return steps;
  }

  public void step(long count) {
    steps += count;
    // SAFETY lua-steps-are-bounded: an endless loop would hold its thread for ever
    if (steps > stepsMax) {
      throw new LimitExceeded("the script took more than " + stepsMax + " steps");
    }
  }

  /** Charges the time to copy, hash or compare this many bytes. */
  public void scan(long count) {
    step(count / BYTES_PER_STEP);
  }

  /** Charges memory for the rest of the run, and the time to fill it. */
  public void allocate(long count) {
    hold(count);
    scan(count);
  }

  private void hold(long count) {
    bytes += count;
    // SAFETY lua-memory-is-bounded: a string that doubles would fill the heap
    if (bytes > bytesMax) {
      throw new LimitExceeded("the script allocated more than " + bytesMax + " bytes");
    }
  }

  /** Charges memory that only a string of the script, or a running function of Java, holds. */
  public void allocateText(long count) {
    allocate(count);
    textBytes += count;
  }

  public void allocateString(long length) {
    allocateText(STRING_HEADER_BYTES + length);
  }

  /** Charges a string that is copied in blocks, which is much faster than making one. */
  void allocateCopy(long length) {
    hold(STRING_HEADER_BYTES + length);
    textBytes += STRING_HEADER_BYTES + length;
    step(STRING_HEADER_BYTES / BYTES_PER_STEP + length / COPIED_BYTES_PER_STEP);
  }

  /** At least the memory of all strings that the run has made and can still reach. */
  public long textBytes() {
    return textBytes;
  }

  /** The memory of the strings among some values. */
  public static long textBytes(Object... values) {
    long sum = 0;
    for (Object value : values) {
      sum += value instanceof String text ? STRING_HEADER_BYTES + text.length() : 0;
    }
    return sum;
  }

  /** The {@link #textBytes()} at which half of the memory that is now free will be used. */
  public long nextCollection() {
    return textBytes + Math.max((bytesMax - bytes) / 2, bytesMax / COLLECTED_SHARE);
  }

  /** Gives back the memory of strings, except for {@code reachable} bytes. */
  void keepText(long reachable) {
    long freed = Math.max(0, textBytes - reachable);
    textBytes -= freed;
    bytes -= freed;
  }

  public void allocateValues(long count) {
    allocate(VALUE_BYTES * count);
  }

  /** Charges stack before a recursion. After an error, the catcher gives it back. */
  public void descend(int count) {
    levels += count;
    // SAFETY lua-depth-is-bounded: a recursion would overflow the thread's stack
    if (levels > LEVELS_MAX) {
      throw new LimitExceeded(
          "stack overflow: the script nests calls, tables or patterns too deeply");
    }
  }

  public void ascend(int count) {
    levels -= count;
  }

  int levels() {
    return levels;
  }

  void unwindTo(int outer) {
    step((levels - outer + 2L) * STEPS_PER_UNWOUND_LEVEL);
    levels = outer;
  }
}
