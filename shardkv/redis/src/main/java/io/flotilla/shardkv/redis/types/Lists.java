package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.OptionalLong;

/** The commands that find the elements of a list by their ranks. They have no keys. Pure. */
final class Lists {
  private Lists() {}

  static PagedMap open(Request request, Rows rows) {
    return rows.open(request.word(1), Kind.LIST).map();
  }

  static Reply push(Request request, Rows rows, boolean isRight) {
    PagedMap list = open(request, rows);
    List<ByteString> values = new ArrayList<>(Arguments.from(request, 2));
    if (!isRight) {
      Collections.reverse(values);
    }
    list.insert(isRight ? list.size() : 0, values);
    return Reply.of(list.size());
  }

  static Reply pushIfExists(Request request, Rows rows, boolean isRight) {
    return open(request, rows).size() == 0 ? Reply.of(0) : push(request, rows, isRight);
  }

  static Reply llen(Request request, Rows rows) {
    return Reply.of(open(request, rows).size());
  }

  static Reply lindex(Request request, Rows rows) {
    PagedMap list = open(request, rows);
    OptionalLong rank = list.size() == 0 ? OptionalLong.empty() : rank(request, list);
    return rank.isPresent() ? Replies.value(list.at(rank.getAsLong())) : Reply.NIL;
  }

  static Reply lset(Request request, Rows rows) {
    PagedMap list = open(request, rows);
    if (list.size() == 0) {
      throw new CommandError("no such key");
    }
    long rank = rank(request, list).orElseThrow(() -> new CommandError("index out of range"));
    list.set(rank, request.word(3));
    return Reply.OK;
  }

  private static OptionalLong rank(Request request, PagedMap list) {
    long index = Arguments.integer(request, 2);
    long rank = index < 0 ? list.size() + index : index;
    return rank >= 0 && rank < list.size() ? OptionalLong.of(rank) : OptionalLong.empty();
  }

  static Reply lrange(Request request, Rows rows) {
    Span span = span(request, rows);
    return Replies.array(open(request, rows).range(span.from(), span.to()), Replies::value);
  }

  static Reply ltrim(Request request, Rows rows) {
    Span kept = span(request, rows);
    PagedMap list = open(request, rows);
    list.removeRange(kept.to(), list.size());
    list.removeRange(0, kept.from());
    return Reply.OK;
  }

  private static Span span(Request request, Rows rows) {
    return Span.ofIndexes(
        Arguments.integer(request, 2), Arguments.integer(request, 3), open(request, rows).size());
  }
}
