package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.commands.Counters;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.OptionalLong;

/** Reads the words that several commands share, with the errors of Redis. Pure. */
final class Arguments {
  private Arguments() {}

  static long integer(Request request, int index) {
    return Counters.integer(request.word(index));
  }

  /** An integer for which Redis has one error, whether it is malformed or too small. */
  static long atLeast(long least, ByteString word, String error) {
    OptionalLong number = DecimalValue.parse(word);
    if (number.isEmpty() || number.getAsLong() < least) {
      throw new CommandError(error);
    }
    return number.getAsLong();
  }

  /** How many elements a pop takes, if the word after its key says so. */
  static OptionalLong popCount(Request request) {
    return request.size() == 2
        ? OptionalLong.empty()
        : OptionalLong.of(atLeast(0, request.word(2), "value is out of range, must be positive"));
  }

  /** The number of keys of LMPOP, ZMPOP or SINTERCARD. */
  static long keyCount(Request request) {
    return atLeast(1, request.word(1), "numkeys should be greater than 0");
  }

  /** Whether a word that must be one of two keywords is the second. */
  static boolean isSecond(Request request, int index, String first, String second) {
    String keyword = request.keyword(index);
    require(keyword.equals(first) || keyword.equals(second));
    return keyword.equals(second);
  }

  static List<ByteString> from(Request request, int index) {
    return request.words().subList(index, request.size());
  }

  static void require(boolean isWellFormed) {
    if (!isWellFormed) {
      throw CommandError.syntax();
    }
  }
}
