package io.flotilla.base.runtime;

import java.util.function.Supplier;

/**
 * Makes a failed read of a mapped file fail at the read.
 *
 * <p>If a mapped page cannot be read, HotSpot goes on with arbitrary bytes. It throws an {@link
 * InternalError} when the thread next returns from a call into the virtual machine, which may be in
 * unrelated code. No API asks for that error. But a two-dimensional array of variable length is
 * always allocated by such a call, in the interpreter and in compiled code. {@code MappedReadsTest}
 * checks this on the JDK that runs the build.
 */
public final class MappedReads {
  /** Volatile, so that no compiler knows its value. */
  private static volatile int zero;

  private MappedReads() {}

  /**
   * Runs {@code read}.
   *
   * @throws InternalError if it touched a mapped page that cannot be read
   */
  public static <T> T call(Supplier<T> read) {
    try {
      return read.get();
    } finally {
      var _ = new byte[zero][0];
    }
  }
}
