package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Databases;
import io.flotilla.shardkv.redis.data.CommandError;
import io.flotilla.shardkv.redis.data.Rows;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The commands that take elements from an end of a list or sorted set. The top end is the right one
 * of a list, and the one with the highest score. A pop that answers nil has changed nothing. Pure.
 */
final class Pops {
  private Pops() {}

  /** Serves LPOP and RPOP. */
  static Reply pop(Request request, Rows rows, boolean isTop) {
    if (request.size() > 3) {
      throw CommandError.arity(request.keyword(0));
    }
    OptionalLong count = Arguments.popCount(request);
    PagedMap list = Lists.open(request, rows);
    if (count.isEmpty()) {
      return Replies.first(take(list, isTop, 1), Replies::value);
    }
    return list.size() == 0
        ? Reply.NIL_ARRAY
        : Replies.array(take(list, isTop, count.getAsLong()), Replies::value);
  }

  /** Serves ZPOPMIN and ZPOPMAX. */
  static Reply zpop(Request request, Rows rows, boolean isTop) {
    Arguments.require(request.size() <= 3);
    OptionalLong count = Arguments.popCount(request);
    List<Scored> taken = take(Ranking.open(rows, request.word(1)), isTop, count.orElse(1));
    List<Reply> replies = Scored.inTurns(taken, rows);
    return count.isPresent() ? new Reply.Couples(replies) : new Reply.Array(replies);
  }

  static Reply lmove(Request request, Rows rows) {
    return move(
        request,
        rows,
        Arguments.isSecond(request, 3, "left", "right"),
        Arguments.isSecond(request, 4, "left", "right"));
  }

  static Reply rpoplpush(Request request, Rows rows) {
    return move(request, rows, /* isFromTop= */ true, /* isToTop= */ false);
  }

  private static Reply move(Request request, Rows rows, boolean isFromTop, boolean isToTop) {
    List<Element> taken = take(Lists.open(request, rows), isFromTop, 1);
    if (!taken.isEmpty()) {
      PagedMap destination = rows.open(request.word(2), Kind.LIST).map();
      destination.insert(isToTop ? destination.size() : 0, taken.get(0).value());
    }
    return Replies.first(taken, Replies::value);
  }

  static Reply lmpop(Request request, Rows rows) {
    Choice choice = Choice.of(request, "left", "right");
    return choice.first(
        request,
        key ->
            take(rows.open(key, Kind.LIST).map(), choice.isTop(), choice.count()).stream()
                .map(Replies::value));
  }

  static Reply zmpop(Request request, Rows rows) {
    Choice choice = Choice.of(request, "min", "max");
    return choice.first(
        request,
        key ->
            take(Ranking.open(rows, key), choice.isTop(), choice.count()).stream()
                .map(each -> new Reply.Array(Scored.inTurns(List.of(each), rows))));
  }

  private static List<Element> take(PagedMap list, boolean isTop, long count) {
    Span end = new Span(0, list.size()).part(0, count, isTop);
    List<Element> taken = end.read(list, isTop);
    list.removeRange(end.from(), end.to());
    return taken;
  }

  private static List<Scored> take(Ranking ranking, boolean isTop, long count) {
    Span end = new Span(0, ranking.size()).part(0, count, isTop);
    List<Scored> taken = ranking.read(end, isTop);
    ranking.remove(end);
    return taken;
  }

  /** A pop from the first of several keys that has elements. */
  private record Choice(List<ByteString> keys, boolean isTop, long count) {
    static Choice of(Request request, String bottom, String top) {
      long keyCount = Arguments.keyCount(request);
      Arguments.require(keyCount < request.size() - 2);
      int end = 2 + (int) keyCount;
      boolean isTop = Arguments.isSecond(request, end, bottom, top);
      long count = 1;
      if (request.size() > end + 1) {
        Arguments.require(request.size() > end + 2 && request.keyword(end + 1).equals("count"));
        count = Arguments.atLeast(1, request.word(end + 2), "count should be greater than 0");
        Arguments.require(request.size() == end + 3);
      }
      return new Choice(request.words().subList(2, end), isTop, count);
    }

    Reply first(Request request, Function<ByteString, Stream<Reply>> pop) {
      for (ByteString key : keys) {
        List<Reply> taken = pop.apply(key).toList();
        if (!taken.isEmpty()) {
          return Reply.array(
              Reply.of(Databases.nameOf(key, request.database())), new Reply.Array(taken));
        }
      }
      return Reply.NIL_ARRAY;
    }
  }
}
