package io.flotilla.lua.library;

import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.Ascii;
import java.nio.ByteOrder;

/** Walks through the options of a format of {@code struct}, with the sizes of C on x86-64. */
final class StructFormat {
  private static final int INTEGER_BYTES_MAX = 32;
  private static final int STEPS_PER_CHARACTER = 3;

  private final Arguments args;
  private final String text;
  private int position;
  private char option;
  private int size;
  private ByteOrder order = ByteOrder.LITTLE_ENDIAN;
  private int alignment = 1;

  /** The format is the first argument. */
  StructFormat(Arguments args) {
    this.args = args;
    this.text = args.string(1);
    args.meter().step((long) STEPS_PER_CHARACTER * text.length());
  }

  /** Goes to the next option, if there is one. A zero byte ends the format. */
  boolean advance() {
    if (Ascii.at(text, position) <= 0) {
      return false;
    }
    option = text.charAt(position++);
    size =
        switch (option) {
          case 'b', 'B', 'x' -> 1;
          case 'h', 'H' -> Short.BYTES;
          case 'f' -> Float.BYTES;
          case 'l', 'L', 'T', 'd' -> Long.BYTES;
          case 'i', 'I' -> number(Integer.BYTES);
          case 'c' -> number(1);
          default -> 0;
        };
    if (option != 'c' && size > INTEGER_BYTES_MAX) {
      throw args.run()
          .error("integral size " + size + " is larger than limit of " + INTEGER_BYTES_MAX);
    }
    return true;
  }

  char option() {
    return option;
  }

  /** The bytes of the current option, or 0 if they depend on its value. */
  int size() {
    return size;
  }

  ByteOrder order() {
    return order;
  }

  /** The bytes that align the current option if it would begin at {@code offset}. */
  int padding(long offset) {
    int unit = Math.min(size, alignment);
    return unit == 0 || option == 'c' ? 0 : (int) (unit - (offset & (unit - 1))) & (unit - 1);
  }

  /** Obeys the current option, which stands for no value. */
  void applySetting() {
    switch (option) {
      case '>' -> order = ByteOrder.BIG_ENDIAN;
      case '<' -> order = ByteOrder.LITTLE_ENDIAN;
      case '!' -> alignment = number(Double.BYTES);
      case ' ' -> {}
      default -> args.check(false, 1, "invalid format option '" + option + "'");
    }
    if (Integer.bitCount(alignment) != 1) {
      throw args.run().error("alignment " + alignment + " is not a power of 2");
    }
  }

  private int number(int fallback) {
    int start = position;
    long number = 0;
    while (Ascii.isDigit(Ascii.at(text, position))) {
      number = 10 * number + text.charAt(position++) - '0';
      if (number > Integer.MAX_VALUE) {
        throw args.run().error("integral size overflow");
      }
    }
    return position == start ? fallback : (int) number;
  }
}
