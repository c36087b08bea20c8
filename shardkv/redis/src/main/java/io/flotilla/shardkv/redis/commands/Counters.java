package io.flotilla.shardkv.redis.commands;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import io.flotilla.shardkv.redis.types.LongDouble;

/** The commands that add to a number. Pure. */
public final class Counters {
  private Counters() {}

  /** The number in an argument or a value. */
  public static long integer(ByteString word) {
    return DecimalValue.parse(word)
        .orElseThrow(() -> new CommandError("value is not an integer or out of range"));
  }

  /** What INCR, DECR, INCRBY or DECRBY adds. */
  public static long delta(Request request) {
    long amount = request.size() == 2 ? 1 : integer(request.word(2));
    if (request.keyword(0).startsWith("incr")) {
      return amount;
    }
    if (amount == Long.MIN_VALUE) {
      throw new CommandError("decrement would overflow");
    }
    return -amount;
  }

  static Reply add(Request request, Rows rows) {
    long delta = delta(request);
    long old = rows.value(request.word(1)).map(Counters::integer).orElse(0L);
    long sum = sum(old, delta);
    rows.replace(request.word(1), DecimalValue.of(sum));
    return Reply.of(sum);
  }

  /** Adds, or throws the error for an overflow. */
  public static long sum(long old, long delta) {
    long sum = old + delta;
    if ((sum < old) != (delta < 0)) {
      throw new CommandError("increment or decrement would overflow");
    }
    return sum;
  }

  static Reply addFloat(Request request, Rows rows) {
    ByteString value = rows.value(request.word(1)).orElse(DecimalValue.of(0));
    rows.charge(LongDouble.workFor(value) + LongDouble.workFor(request.word(2)));
    ByteString text = LongDouble.sum(LongDouble.parse(value), LongDouble.parse(request.word(2)));
    rows.replace(request.word(1), text);
    return Reply.of(text);
  }
}
