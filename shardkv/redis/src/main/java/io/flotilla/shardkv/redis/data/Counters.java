package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.math.BigDecimal;
import java.util.Optional;

/** The commands that add to a number. Pure. */
final class Counters {
  private Counters() {}

  /** The number in an argument or a value. */
  static long integer(ByteString word) {
    return DecimalValue.parse(word)
        .orElseThrow(() -> new CommandError("value is not an integer or out of range"));
  }

  /** What INCR, DECR, INCRBY or DECRBY adds. */
  static long delta(Request request) {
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
    long sum = old + delta;
    if ((sum < old) != (delta < 0)) {
      throw new CommandError("increment or decrement would overflow");
    }
    rows.replace(request.word(1), DecimalValue.of(sum));
    return Reply.of(sum);
  }

  static Reply addFloat(Request request, Rows rows) {
    ByteString value = rows.value(request.word(1)).orElse(DecimalValue.of(0));
    rows.charge(LongDouble.workFor(value) + LongDouble.workFor(request.word(2)));
    Optional<BigDecimal> old = LongDouble.parse(value);
    Optional<BigDecimal> delta = LongDouble.parse(request.word(2));
    BigDecimal sum =
        old.flatMap(left -> delta.flatMap(right -> LongDouble.round(left.add(right))))
            .orElseThrow(() -> new CommandError("increment would produce NaN or Infinity"));
    ByteString text = LongDouble.format(sum);
    rows.replace(request.word(1), text);
    return Reply.of(text);
  }
}
