package io.flotilla.shardkv.redis;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.OptionalLong;

/** Reads the words that several commands share, with the errors of Redis. Pure. */
public final class Arguments {
  private Arguments() {}

  /** The number in an argument or a value. */
  public static long integer(ByteString word) {
    return DecimalValue.parse(word)
        .orElseThrow(() -> new CommandError("value is not an integer or out of range"));
  }

  /** Adds an increment, or throws the error for an overflow. */
  public static long sum(long old, long delta) {
    long sum = old + delta;
    if ((sum < old) != (delta < 0)) {
      throw new CommandError("increment or decrement would overflow");
    }
    return sum;
  }

  /** The word after an option. */
  public static ByteString operand(Request request, int index) {
    if (index >= request.size()) {
      throw CommandError.syntax();
    }
    return request.word(index);
  }

  public static long integer(Request request, int index) {
    return integer(request.word(index));
  }

  /** An integer for which Redis has one error, whether it is malformed or too small. */
  public static long atLeast(long least, ByteString word, String error) {
    OptionalLong number = DecimalValue.parse(word);
    if (number.isEmpty() || number.getAsLong() < least) {
      throw new CommandError(error);
    }
    return number.getAsLong();
  }

  /** How many elements a pop takes, if the word after its key says so. */
  public static OptionalLong popCount(Request request) {
    return request.size() == 2
        ? OptionalLong.empty()
        : OptionalLong.of(atLeast(0, request.word(2), "value is out of range, must be positive"));
  }

  /** The number of keys of LMPOP, ZMPOP or SINTERCARD. */
  public static long keyCount(Request request) {
    return atLeast(1, request.word(1), "numkeys should be greater than 0");
  }

  /** Whether a word that must be one of two keywords is the second. */
  public static boolean isSecond(Request request, int index, String first, String second) {
    String keyword = request.keyword(index);
    require(keyword.equals(first) || keyword.equals(second));
    return keyword.equals(second);
  }

  public static List<ByteString> from(Request request, int index) {
    return request.words().subList(index, request.size());
  }

  public static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw CommandError.syntax();
    }
  }
}
