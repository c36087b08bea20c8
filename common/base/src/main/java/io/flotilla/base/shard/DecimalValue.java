package io.flotilla.base.shard;

import com.google.protobuf.ByteString;
import java.util.OptionalLong;

/** The value of a counter: a signed 64-bit integer in its shortest decimal text. Pure. */
public final class DecimalValue {
  /** The length of the lowest number. */
  public static final int BYTES_MAX = 20;

  private DecimalValue() {}

  /** The value that stands for {@code number}. */
  public static ByteString of(long number) {
    return ByteString.copyFromUtf8(Long.toString(number));
  }

  /** The number in {@code value}; empty if it is anything else, such as "+1" or "01". */
  public static OptionalLong parse(ByteString value) {
    if (value.size() > BYTES_MAX) {
      return OptionalLong.empty();
    }
    try {
      long number = Long.parseLong(value.toStringUtf8());
      // parseLong accepts the digits of all scripts, and JDKs differ in which they know.
      return of(number).equals(value) ? OptionalLong.of(number) : OptionalLong.empty();
    } catch (NumberFormatException other) {
      return OptionalLong.empty();
    }
  }
}
