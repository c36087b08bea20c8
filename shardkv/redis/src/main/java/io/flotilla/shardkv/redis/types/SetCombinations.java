package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import io.flotilla.shardkv.redis.types.Combination.Operator;
import io.flotilla.shardkv.redis.types.Combination.Source;
import java.util.List;

/** The commands that make a {@link Combination} of sets. Pure. */
final class SetCombinations {
  private SetCombinations() {}

  static Reply reply(Request request, Rows rows, Operator operator) {
    List<Scored> members = compute(Arguments.from(request, 1), rows, operator, 0);
    return new Reply.Members(members.stream().map(each -> Reply.of(each.member())).toList());
  }

  static Reply store(Request request, Rows rows, Operator operator) {
    List<Element> members =
        compute(Arguments.from(request, 2), rows, operator, 0).stream()
            .map(each -> new Element(Names.key(each.member()), ByteString.EMPTY))
            .toList();
    Contents.fill(rows.create(request.word(1), Kind.SET).map(), members);
    return Reply.of(members.size());
  }

  static Reply sintercard(Request request, Rows rows) {
    long keyCount = Arguments.keyCount(request);
    if (keyCount > request.size() - 2) {
      throw new CommandError("Number of keys can't be greater than number of args");
    }
    int end = 2 + (int) keyCount;
    long limit = 0;
    for (int i = end; i < request.size(); i += 2) {
      Arguments.require(i + 1 < request.size() && request.keyword(i).equals("limit"));
      limit = Arguments.atLeast(0, request.word(i + 1), "LIMIT can't be negative");
    }
    List<ByteString> keys = request.words().subList(2, end);
    return Reply.of(compute(keys, rows, Operator.INTERSECTION, limit).size());
  }

  private static List<Scored> compute(
      List<ByteString> keys, Rows rows, Operator operator, long limit) {
    List<Source> sources =
        keys.stream().map(key -> new Source(rows.open(key, Kind.SET).map(), 1)).toList();
    return new Combination(sources, Double::sum, rows).compute(operator, limit);
  }
}
