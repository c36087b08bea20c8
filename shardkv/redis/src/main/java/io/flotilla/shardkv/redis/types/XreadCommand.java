package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Blocking;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * XREAD. An attempt that finds nothing answers with a set of the ids that it has read from, which
 * no client sees. The next attempt has these ids, so {@code $} keeps its first meaning. Pure.
 */
final class XreadCommand implements Blocking {
  /** As in Redis, a reader that has waited gets so many entries unless it has given a count. */
  private static final long WOKEN_COUNT = 1_000;

  @Override
  public Reply apply(Request request, Rows rows) {
    Reply reply = attempt(request, rows, /* isFirst= */ true);
    return reply instanceof Reply.Members ? Reply.NIL_ARRAY : reply;
  }

  @Override
  public Optional<Wait> waitOf(Request request) {
    Options options = Options.of(request);
    List<ByteString> keys =
        request.words().subList(options.firstKey, options.firstKey + options.keys);
    return options.blockMillis.map(
        millis -> new Wait(millis, keys, Kind.STREAM, /* takes= */ false));
  }

  @Override
  public Reply attempt(Request request, Rows rows, boolean isFirst) {
    Options options = Options.of(request);
    long wanted = options.count > 0 ? options.count : isFirst ? Long.MAX_VALUE : WOKEN_COUNT;
    List<Reply> found = new ArrayList<>();
    List<Reply> ids = new ArrayList<>();
    rows.forEach(
        IntStream.range(options.firstKey, options.firstKey + options.keys).boxed().toList(),
        i -> {
          ByteString key = request.word(i);
          if (!isFirst && !rows.kind(key).equals(Optional.of(Kind.STREAM))) {
            ids.add(Reply.of(request.word(i + options.keys)));
            return;
          }
          OpenStream stream = OpenStream.at(key, rows);
          EntryId seen = seen(request.text(i + options.keys), stream);
          ids.add(Reply.of(seen.text()));
          long from = stream.upTo(seen);
          long count = Math.min(wanted, stream.map.size() - from);
          if (count > 0) {
            found.add(Reply.of(Databases.nameOf(key, request.database())));
            found.add(Replies.array(stream.range(from, from + count), OpenStream.Entry::reply));
          }
        });
    return found.isEmpty() ? new Reply.Members(ids) : new Reply.Keyed(found);
  }

  @Override
  public Optional<Request> next(Request request, Reply reply) {
    if (!(reply instanceof Reply.Members ids)) {
      return Optional.empty();
    }
    List<ByteString> words =
        new ArrayList<>(request.words().subList(0, request.size() - ids.items().size()));
    ids.items().forEach(id -> words.add(((Reply.Bulk) id).bytes()));
    return Optional.of(new Request(words, request.database()));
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
  private record Options(long count, Optional<Long> blockMillis, int firstKey, int keys) {
    static Options of(Request request) {
      long count = 0;
      Optional<Long> blockMillis = Optional.empty();
      int i = 1;
      for (; i + 1 < request.size() && !request.keyword(i).equals("streams"); i += 2) {
        if (Arguments.isSecond(request, i, "block", "count")) {
          count = Arguments.integer(request, i + 1);
        } else {
          blockMillis = Optional.of(timeout(request.word(i + 1)));
        }
      }
      int words = request.size() - i - 1;
      Arguments.require(words > 0);
      if (words % 2 != 0) {
        throw new CommandError(
            "Unbalanced XREAD list of streams: for each stream key an ID or '$' must be specified.");
      }
      return new Options(count, blockMillis, i + 1, words / 2);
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
