package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.lua.runtime.Numbers;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.rows.Cost;
import io.flotilla.shardkv.redis.rows.Rows;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalDouble;
import java.util.regex.Pattern;

/** Converts the scores of sorted sets from and to text, and to their stored form. Pure. */
public final class Scores {
  /** The work for reading a numeral. */
  static final int PARSE_WORK = 200;

  private static final int DIGITS = 17;

  /** The work for one of the steps in which {@link Numbers} counts. */
  private static final int STEP_WORK = 3;

  /** The numerals for which zero or infinity is no sign of an underflow or overflow. */
  private static final Pattern EXTREME =
      Pattern.compile("(?i)[+-]?+(inf.*+|0x[0.]*+(p.*+)?|[0.]*+(e.*+)?)");

  private Scores() {}

  /** Reads a score or a weight. It is empty unless the word is a numeral that a double can hold. */
  public static OptionalDouble parse(ByteString word) {
    String text = word.toString(StandardCharsets.ISO_8859_1);
    OptionalDouble number = parseBound(text);
    boolean isValid =
        number.isPresent()
            && !text.isEmpty()
            && !Character.isWhitespace(text.charAt(0))
            && ((number.getAsDouble() != 0 && Double.isFinite(number.getAsDouble()))
                || EXTREME.matcher(text).matches());
    return isValid ? number : OptionalDouble.empty();
  }

  /** Reads an end of a range, for which Redis takes whatever C's {@code strtod} reads whole. */
  static OptionalDouble parseBound(String text) {
    if (text.isEmpty()) {
      return OptionalDouble.of(0);
    }
    return !Character.isWhitespace(text.charAt(text.length() - 1))
            && Numbers.parse(text) instanceof Double number
            && !number.isNaN()
        ? OptionalDouble.of(number)
        : OptionalDouble.empty();
  }

  static String text(double score, Rows rows) {
    rows.charge(Cost.FORMATTING, STEP_WORK * Numbers.stepsToPrint(score));
    return Numbers.text(score, DIGITS);
  }

  static Reply reply(double score, Rows rows) {
    return new Reply.Numeral(/* isDouble= */ true, text(score, rows));
  }

  /** Eight bytes whose order is that of the scores. Both zeros have the same. */
  public static ByteString encode(double score) {
    long bits = Double.doubleToLongBits(score == 0 ? 0 : score);
    long ordered = bits < 0 ? ~bits : bits ^ Long.MIN_VALUE;
    return UnsafeByteOperations.unsafeWrap(
        ByteBuffer.allocate(Long.BYTES).putLong(ordered).array());
  }

  /** The score with which these bytes begin. */
  public static double decode(ByteString bytes) {

    long ordered = bytes.asReadOnlyByteBuffer().getLong();
    return Double.longBitsToDouble(ordered < 0 ? ordered ^ Long.MIN_VALUE : ~ordered);
  }
}
