package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.data.CommandError;
import io.flotilla.shardkv.redis.data.Rows;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

/** XLEN, XRANGE, XREVRANGE and XREAD. Pure. */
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

  /** It answers at once, also with BLOCK. */
  static Reply xread(Request request, Rows rows) {
    Options options = Options.of(request);
    List<Reply> found = new ArrayList<>();
    for (int i = options.firstKey; i < options.firstKey + options.keys; i++) {
      OpenStream stream = OpenStream.at(request.word(i), rows);
      long from = stream.upTo(seen(request.text(i + options.keys), stream));
      long count = Math.min(options.count, stream.map.size() - from);
      if (count > 0) {
        found.add(Reply.of(Databases.nameOf(request.word(i), request.database())));
        found.add(Replies.array(stream.range(from, from + count), OpenStream.Entry::reply));
      }
    }
    return found.isEmpty() ? Reply.NIL_ARRAY : new Reply.Keyed(found);
  }

  private static EntryId seen(String text, OpenStream stream) {
    if (text.equals(">")) {
      throw new CommandError(
          "The > ID can be specified only when calling XREADGROUP using the GROUP <group>"
              + " <consumer> option.");
    }
    return text.equals("$") ? stream.lastId() : EntryId.parse(text, 0);
  }

  /** What XREAD has before its keys. */
  private record Options(long count, OptionalLong blockMillis, int firstKey, int keys) {
    static Options of(Request request) {
      long count = 0;
      OptionalLong blockMillis = OptionalLong.empty();
      int i = 1;
      for (; i + 1 < request.size() && !request.keyword(i).equals("streams"); i += 2) {
        if (Arguments.isSecond(request, i, "block", "count")) {
          count = Arguments.integer(request, i + 1);
        } else {
          blockMillis = OptionalLong.of(timeout(request.word(i + 1)));
        }
      }
      int words = request.size() - i - 1;
      Arguments.require(words > 0);
      if (words % 2 != 0) {
        throw new CommandError(
            "Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
      }
      return new Options(count > 0 ? count : Long.MAX_VALUE, blockMillis, i + 1, words / 2);
    }

    private static long timeout(ByteString word) {
      long millis =
          Arguments.atLeast(Long.MIN_VALUE, word, "timeout is not an integer or out of range");
      if (millis < 0) {
        throw new CommandError("timeout is negative");
      }
      return millis;
    }
  }
}
