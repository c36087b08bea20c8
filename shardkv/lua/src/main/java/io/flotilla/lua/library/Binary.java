package io.flotilla.lua.library;

import io.flotilla.lua.runtime.Numbers;
import java.nio.ByteOrder;

/** Numbers as the bytes that C has for them on x86-64. */
final class Binary {
  /** Java leaves the bits of NaN open, so they are always those of 0/0 on x86. */
  private static final long DOUBLE_NAN = 0xfff8_0000_0000_0000L;

  private static final int FLOAT_NAN = 0xffc0_0000;

  private Binary() {}

  /** Adds the lowest bytes of {@code bits}. Beyond eight, they are zero. */
  static void write(Buffer out, long bits, int size, ByteOrder order) {
    for (int i = 0; i < size; i++) {
      int place = place(i, size, order);
      out.add(place < Long.BYTES ? (char) ((bits >>> (Byte.SIZE * place)) & 0xff) : '\0');
    }
  }

  /** Reads a number without a sign. Only its lowest eight bytes count. */
  static long read(String data, int start, int size, ByteOrder order) {
    long bits = 0;
    for (int i = 0; i < size; i++) {
      int place = place(i, size, order);
      bits |= place < Long.BYTES ? (long) data.charAt(start + i) << (Byte.SIZE * place) : 0;
    }
    return bits;
  }

  private static int place(int index, int size, ByteOrder order) {
    return order.equals(ByteOrder.LITTLE_ENDIAN) ? index : size - 1 - index;
  }

  /** Takes the highest bit of a number of {@code size} bytes for its sign. */
  static long signed(long bits, int size) {
    long high = -1L << (Byte.SIZE * size - 1);
    return (bits & high) == 0 ? bits : bits | high;
  }

  /** Returns the bits of a float or a double, as {@code size} says. */
  static long ofReal(double number, int size) {
    if (size == Float.BYTES) {
      return Double.isNaN(number) ? FLOAT_NAN : Float.floatToIntBits((float) number);
    }
    return Double.isNaN(number) ? DOUBLE_NAN : Double.doubleToLongBits(number);
  }

  static double toReal(long bits, int size) {
    return size == Float.BYTES ? Float.intBitsToFloat((int) bits) : Double.longBitsToDouble(bits);
  }

  /** Casts to C's {@code unsigned long}. */
  static long ofUnsigned(double number) {
    return number >= 0x1p63
        ? Numbers.toLong(number - 0x1p63) ^ Long.MIN_VALUE
        : Numbers.toLong(number);
  }

  static double toUnsigned(long bits) {
    // The lowest bit stays in the half, because it may decide the rounding.
    return bits >= 0 ? (double) bits : 2 * (double) ((bits >>> 1) | (bits & 1));
  }
}
