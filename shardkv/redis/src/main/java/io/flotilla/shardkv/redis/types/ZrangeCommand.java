package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;

/** One call of ZRANGE, of ZRANGESTORE, or of an older form whose name fixes two options. Pure. */
final class ZrangeCommand {
  private static final long NO_LIMIT = -1;

  private final Request request;
  private final int keyIndex;
  private Bounds bounds;
  private boolean isReversed;
  private boolean withScores;
  private long offset;
  private long limit = NO_LIMIT;

  private ZrangeCommand(Request request, int keyIndex, Bounds bounds, boolean isReversed) {
    this.request = request;
    this.keyIndex = keyIndex;
    this.bounds = bounds;
    this.isReversed = isReversed;
  }

  static Reply zrange(Request request, Rows rows) {
    return new ZrangeCommand(request, 1, Bounds.RANK, false).readOptions(true).reply(rows);
  }

  static Reply zrangestore(Request request, Rows rows) {
    List<Scored> members =
        new ZrangeCommand(request, 2, Bounds.RANK, false).readOptions(true).find(rows);
    new Ranking(rows.create(request.word(1), Kind.ZSET)).fill(members);
    return Reply.of(members.size());
  }

  /** The function of an older form, such as ZREVRANGEBYSCORE. */
  static BiFunction<Request, Rows, Reply> fixed(Bounds bounds, boolean isReversed) {
    return (request, rows) ->
        new ZrangeCommand(request, 1, bounds, isReversed).readOptions(false).reply(rows);
  }

  private ZrangeCommand readOptions(boolean mayChoose) {
    for (int i = keyIndex + 3; i < request.size(); i++) {
      String option = request.keyword(i);
      if (option.equals("withscores") && keyIndex == 1) {
        withScores = true;
      } else if (option.equals("limit") && i + 2 < request.size()) {
        offset = Arguments.integer(request, ++i);
        limit = Arguments.integer(request, ++i);
      } else if (option.equals("rev") && mayChoose && !isReversed) {
        isReversed = true;
      } else {
        Arguments.require(mayChoose && bounds == Bounds.RANK);
        bounds = Arguments.isSecond(request, i, "byscore", "bylex") ? Bounds.LEX : Bounds.SCORE;
      }
    }
    if (limit != NO_LIMIT && bounds == Bounds.RANK) {
      throw new CommandError(
          "syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
    } else if (withScores && bounds == Bounds.LEX) {
      throw new CommandError("syntax error, WITHSCORES not supported in combination with BYLEX");
    }
    return this;
  }

  private Reply reply(Rows rows) {
    return Scored.reply(find(rows), withScores, rows);
  }

  private List<Scored> find(Rows rows) {
    ByteString first = request.word(keyIndex + 1);
    ByteString second = request.word(keyIndex + 2);
    Function<Ranking, Span> range =
        isReversed && bounds != Bounds.RANK
            ? bounds.parse(second, first)
            : bounds.parse(first, second);
    Ranking ranking = Ranking.open(rows, request.word(keyIndex));
    Span span = range.apply(ranking);
    Span part =
        bounds == Bounds.RANK
            ? new Span(0, ranking.size()).part(span.from(), span.length(), isReversed)
            : span.part(
                offset < 0 ? Long.MAX_VALUE : offset,
                limit < 0 ? Long.MAX_VALUE : limit,
                isReversed);
    return ranking.read(part, isReversed);
  }
}
