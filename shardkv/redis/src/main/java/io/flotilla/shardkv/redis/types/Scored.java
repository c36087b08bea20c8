package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.Comparator;
import java.util.List;

/** A member of a sorted set. */
record Scored(ByteString member, double score) {
  /** The order of a sorted set. The sum makes both zeros equal. */
  static final Comparator<Scored> ORDER =
      Comparator.comparingDouble((Scored each) -> each.score + 0.0)
          .thenComparing(Scored::member, KeyOrder.UNSIGNED);

  static List<Reply> inTurns(List<Scored> members, Rows rows) {
    return Replies.inTurns(
        members, each -> Reply.of(each.member), each -> Scores.reply(each.score, rows));
  }

  static Reply reply(List<Scored> members, boolean withScores, Rows rows) {
    return withScores
        ? new Reply.Couples(inTurns(members, rows))
        : Replies.array(members, each -> Reply.of(each.member));
  }
}
