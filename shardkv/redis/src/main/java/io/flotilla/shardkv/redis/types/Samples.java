package io.flotilla.shardkv.redis.types;

import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.LongStream;

/** SRANDMEMBER, HRANDFIELD and ZRANDMEMBER. Every element has the same chance. Pure. */
final class Samples {
  private static final int DRAW_WORK = 64;

  private Samples() {}

  static Reply sample(Request request, Rows rows, Kind kind) {
    if (request.size() == 2) {
      return Replies.first(distinct(rows.open(request.word(1), kind).map(), 1, rows), Names::reply);
    }
    long count = count(request, kind);
    PagedMap map = rows.open(request.word(1), kind).map();
    List<Element> drawn = count < 0 ? repeating(map, -count, rows) : distinct(map, count, rows);
    if (request.size() == 3) {
      return Replies.array(drawn, Names::reply);
    }
    Function<Element, Reply> value =
        kind == Kind.HASH
            ? Replies::value
            : each -> Scores.reply(Scores.decode(each.value()), rows);
    return new Reply.Couples(Replies.inTurns(drawn, Names::reply, value));
  }

  private static long count(Request request, Kind kind) {
    Arguments.require(kind != Kind.SET || request.size() == 3);
    long count = Arguments.integer(request, 2);
    if (count == Long.MIN_VALUE) {
      throw new CommandError(
          "value is out of range, value must between -"
              + Long.MAX_VALUE
              + " and "
              + Long.MAX_VALUE);
    } else if (request.size() > 3) {
      String option = kind == Kind.HASH ? "withvalues" : "withscores";
      Arguments.require(request.size() == 4 && request.keyword(3).equals(option));
      if (Math.abs(count) > Long.MAX_VALUE / 2) {
        throw new CommandError("value is out of range");
      }
    }
    return count;
  }

  /** Draws different elements, with one random number for each, by the method of Floyd. */
  static List<Element> distinct(PagedMap map, long count, Rows rows) {
    if (count >= map.size()) {
      return map.range(0, map.size());
    }
    charge(count, rows);
    Set<Long> ranks = new LinkedHashSet<>();
    for (long last = map.size() - count; last < map.size(); last++) {
      if (!ranks.add(below(last + 1, rows))) {
        ranks.add(last);
      }
    }
    return map.at(ranks.stream().mapToLong(Long::longValue).toArray());
  }

  private static List<Element> repeating(PagedMap map, long count, Rows rows) {
    if (map.size() == 0) {
      return List.of();
    }
    charge(count, rows);
    return map.at(LongStream.generate(() -> below(map.size(), rows)).limit(count).toArray());
  }

  /**
   * A run that lacks a page skips that pop, so the next one draws from a larger set. A remainder
   * would then lead to a page that the next run does not need. A fraction leads to the same.
   */
  private static long below(long bound, Rows rows) {
    return (long) (rows.random().nextDouble() * bound);
  }

  private static void charge(long count, Rows rows) {
    rows.charge(DRAW_WORK * Math.min(count, Integer.MAX_VALUE));
  }
}
