package io.flotilla.shardkv.redis.types;

import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** XLEN, XRANGE and XREVRANGE. Pure. */
final class StreamReads {
  private StreamReads() {}

  static Reply xlen(Request request, Rows rows) {
    return Reply.of(OpenStream.at(request.word(1), rows).map.size());
  }

  static Reply range(Request request, Rows rows, boolean isReversed) {
    Bound start = Bound.of(request.text(isReversed ? 3 : 2), /* isStart= */ true);
    Bound end = Bound.of(request.text(isReversed ? 2 : 3), /* isStart= */ false);
    long count = Long.MAX_VALUE;
    for (int i = 4; i < request.size(); i += 2) {
      Arguments.require(request.keyword(i).equals("count") && i + 1 < request.size());
      count = Arguments.integer(request, i + 1);
    }
    OpenStream stream = OpenStream.at(request.word(1), rows);
    if (count <= 0) {
      return stream.exists() ? Reply.NIL_ARRAY : Reply.array();
    }
    long from = start.isExcluded ? stream.upTo(start.id) : stream.before(start.id);
    long to = end.isExcluded ? stream.before(end.id) : stream.upTo(end.id);
    count = Math.min(count, to - from);
    List<OpenStream.Entry> entries =
        new ArrayList<>(
            isReversed ? stream.range(to - count, to) : stream.range(from, from + count));
    if (isReversed) {
      Collections.reverse(entries);
    }
    return Replies.array(entries, OpenStream.Entry::reply);
  }

  private record Bound(EntryId id, boolean isExcluded) {
    static Bound of(String text, boolean isStart) {
      if (text.equals("-") || text.equals("+")) {
        return new Bound(text.equals("-") ? EntryId.MIN : EntryId.MAX, false);
      }
      boolean isExcluded = text.startsWith("(");
      EntryId id =
          EntryId.parse(text.substring(isExcluded ? 1 : 0), isStart ? 0 : EntryId.MAX.sequence());
      if (isExcluded && id.equals(isStart ? EntryId.MAX : EntryId.MIN)) {
        throw new CommandError("invalid " + (isStart ? "start" : "end") + " ID for the interval");
      }
      return new Bound(id, isExcluded);
    }
  }
}
