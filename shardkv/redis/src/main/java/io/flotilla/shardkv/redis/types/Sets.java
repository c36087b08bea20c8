package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.List;
import java.util.OptionalLong;

/** The commands of a set, which maps the {@link Names} of its members to empty values. Pure. */
final class Sets {
  private Sets() {}

  private static PagedMap open(Request request, Rows rows) {
    return rows.open(request.word(1), Kind.SET).map();
  }

  private static Reply has(PagedMap set, ByteString member) {
    return Reply.truth(set.get(Names.key(member)).isPresent());
  }

  private static Reply members(List<Element> elements) {
    return new Reply.Members(elements.stream().map(Names::reply).toList());
  }

  static Reply sadd(Request request, Rows rows) {
    PagedMap set = open(request, rows);
    long before = set.size();
    Arguments.from(request, 2).forEach(member -> set.put(Names.key(member), ByteString.EMPTY));
    return Reply.of(set.size() - before);
  }

  static Reply srem(Request request, Rows rows) {
    return Names.remove(request, open(request, rows));
  }

  static Reply smove(Request request, Rows rows) {
    PagedMap source = open(request, rows);
    if (source.size() == 0) {
      return Reply.of(0);
    } else if (request.word(1).equals(request.word(2))) {
      return has(source, request.word(3));
    }
    PagedMap destination = rows.open(request.word(2), Kind.SET).map();
    ByteString member = Names.key(request.word(3));
    boolean isMoved = source.remove(member).isPresent();
    if (isMoved) {
      destination.put(member, ByteString.EMPTY);
    }
    return Reply.truth(isMoved);
  }

  static Reply spop(Request request, Rows rows) {
    Arguments.require(request.size() <= 3);
    OptionalLong count = Arguments.popCount(request);
    PagedMap set = open(request, rows);
    List<Element> taken = Samples.distinct(set, count.orElse(1), rows);
    taken.forEach(element -> set.remove(element.key()));
    return count.isPresent() ? members(taken) : Replies.first(taken, Names::reply);
  }

  static Reply sismember(Request request, Rows rows) {
    return has(open(request, rows), request.word(2));
  }

  static Reply smismember(Request request, Rows rows) {
    PagedMap set = open(request, rows);
    return Replies.array(Arguments.from(request, 2), member -> has(set, member));
  }

  static Reply scard(Request request, Rows rows) {
    return Reply.of(open(request, rows).size());
  }

  static Reply smembers(Request request, Rows rows) {
    PagedMap set = open(request, rows);
    return members(set.range(0, set.size()));
  }
}
