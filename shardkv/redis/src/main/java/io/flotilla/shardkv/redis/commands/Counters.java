package io.flotilla.shardkv.redis.commands;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import io.flotilla.shardkv.redis.types.LongDouble;

/** The commands that add to a number. Pure. */
public final class Counters {
  private Counters() {}

  /** What INCR, DECR, INCRBY or DECRBY adds. */
  public static long delta(Request request) {
    long amount = request.size() == 2 ? 1 : Arguments.integer(request.word(2));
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
    long old = rows.value(request.word(1)).map(Arguments::integer).orElse(0L);
    long sum = Arguments.sum(old, delta);
    rows.replace(request.word(1), DecimalValue.of(sum));
    return Reply.of(sum);
  }

  static Reply addFloat(Request request, Rows rows) {
    ByteString value = rows.value(request.word(1)).orElse(DecimalValue.of(0));
    rows.charge(LongDouble.workFor(value) + LongDouble.workFor(request.word(2)));
    ByteString text = LongDouble.sum(LongDouble.parse(value), LongDouble.parse(request.word(2)));
    rows.replace(request.word(1), text);
    return Reply.of(text);
  }
}
