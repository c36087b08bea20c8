package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.nio.charset.StandardCharsets;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/** The three ways in which two words name a range of a sorted set. Pure. */
enum Bounds {
  RANK,
  SCORE,
  LEX;

  private static final ByteString LEAST_BYTE = ByteString.copyFrom(new byte[1]);

  /** Checks the words at once, because Redis does that before it looks at the key. */
  Function<Ranking, Span> parse(ByteString min, ByteString max) {
    if (this == RANK) {
      long first = Arguments.integer(min);
      long last = Arguments.integer(max);
      return ranking -> Span.ofIndexes(first, last, ranking.size());
    }
    ToLongFunction<Ranking> from = this == SCORE ? score(min, false) : member(min, false);
    ToLongFunction<Ranking> to = this == SCORE ? score(max, true) : member(max, true);
    return ranking -> new Span(from.applyAsLong(ranking), to.applyAsLong(ranking));
  }

  /** Serves ZCOUNT and ZLEXCOUNT. */
  Reply count(Request request, Rows rows) {
    return Reply.of(span(request, rows).length());
  }

  /** Serves the forms of ZREMRANGE. */
  Reply remove(Request request, Rows rows) {
    Span span = span(request, rows);
    Ranking.open(rows, request.word(1)).remove(span);
    return Reply.of(span.length());
  }

  private Span span(Request request, Rows rows) {
    return parse(request.word(2), request.word(3)).apply(Ranking.open(rows, request.word(1)));
  }

  private static ToLongFunction<Ranking> score(ByteString word, boolean isMax) {
    String text = word.toString(StandardCharsets.ISO_8859_1);
    boolean isExcluded = text.startsWith("(");
    double score =
        Scores.parseBound(text.substring(isExcluded ? 1 : 0))
            .orElseThrow(() -> new CommandError("min or max is not a float"));
    if (isExcluded == isMax) {
      return ranking -> ranking.countBelow(score);
    }
    return score == Double.POSITIVE_INFINITY
        ? Ranking::size
        : ranking -> ranking.countBelow(Math.nextUp(score));
  }

  private static ToLongFunction<Ranking> member(ByteString word, boolean isMax) {
    int first = word.isEmpty() ? 0 : word.byteAt(0);
    if (word.size() == 1 && (first == '-' || first == '+')) {
      return ranking -> first == '-' ? 0 : ranking.size();
    } else if (first != '(' && first != '[') {
      throw new CommandError("min or max not valid string range item");
    }
    ByteString member = word.substring(1);
    boolean isExcluded = first == '(';
    return ranking -> ranking.countBelow(isExcluded == isMax ? member : member.concat(LEAST_BYTE));
  }
}
