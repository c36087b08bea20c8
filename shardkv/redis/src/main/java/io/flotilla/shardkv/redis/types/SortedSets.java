package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;

/** The commands that find the members of a sorted set by their names. Pure. */
final class SortedSets {
  private SortedSets() {}

  static Reply zrem(Request request, Rows rows) {
    Ranking ranking = Ranking.open(rows, request.word(1));
    long before = ranking.size();
    Arguments.from(request, 2).forEach(ranking::remove);
    return Reply.of(before - ranking.size());
  }

  static Reply zcard(Request request, Rows rows) {
    return Reply.of(Ranking.open(rows, request.word(1)).size());
  }

  static Reply zscore(Request request, Rows rows) {
    return score(Ranking.open(rows, request.word(1)), request.word(2), rows);
  }

  static Reply zmscore(Request request, Rows rows) {
    Ranking ranking = Ranking.open(rows, request.word(1));
    return Replies.array(Arguments.from(request, 2), member -> score(ranking, member, rows));
  }

  private static Reply score(Ranking ranking, ByteString member, Rows rows) {
    return ranking.score(member).map(score -> Scores.reply(score, rows)).orElse(Reply.NIL);
  }

  static Reply rank(Request request, Rows rows, boolean isFromTop) {
    Ranking ranking = Ranking.open(rows, request.word(1));
    return ranking
        .rank(request.word(2))
        .map(rank -> Reply.of(isFromTop ? ranking.size() - 1 - rank : rank))
        .orElse(Reply.NIL);
  }
}
