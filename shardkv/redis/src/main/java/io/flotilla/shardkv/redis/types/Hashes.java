package io.flotilla.shardkv.redis.types;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.DecimalValue;
import io.flotilla.shardkv.redis.Arguments;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.pages.Element;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.pages.PagedMap;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/** The commands of a hash, which maps the {@link Names} of its fields to their values. Pure. */
final class Hashes {
  private Hashes() {}

  private static PagedMap open(Request request, Rows rows) {
    return rows.open(request.word(1), Kind.HASH).map();
  }

  private static Optional<ByteString> value(Request request, Rows rows) {
    return open(request, rows).get(Names.key(request.word(2)));
  }

  private static void put(Request request, Rows rows, ByteString value) {
    open(request, rows).put(Names.key(request.word(2)), value);
  }

  private static List<Element> all(Request request, Rows rows) {
    PagedMap hash = open(request, rows);
    return hash.range(0, hash.size());
  }

  static Reply hset(Request request, Rows rows) {
    if (request.size() % 2 != 0) {
      throw CommandError.arity(request.keyword(0));
    }
    PagedMap hash = open(request, rows);
    long before = hash.size();
    for (int i = 2; i < request.size(); i += 2) {
      hash.put(Names.key(request.word(i)), request.word(i + 1));
    }
    return Reply.of(hash.size() - before);
  }

  static Reply hmset(Request request, Rows rows) {
    hset(request, rows);
    return Reply.OK;
  }

  static Reply hsetnx(Request request, Rows rows) {
    return value(request, rows).isPresent() ? Reply.of(0) : hset(request, rows);
  }

  static Reply hdel(Request request, Rows rows) {
    return Names.remove(request, open(request, rows));
  }

  static Reply hincrby(Request request, Rows rows) {
    long delta = Arguments.integer(request, 3);
    long old =
        DecimalValue.parse(value(request, rows).orElse(DecimalValue.of(0)))
            .orElseThrow(() -> new CommandError("hash value is not an integer"));
    long sum = Arguments.sum(old, delta);
    put(request, rows, DecimalValue.of(sum));
    return Reply.of(sum);
  }

  static Reply hincrbyfloat(Request request, Rows rows) {
    rows.charge(LongDouble.workFor(request.word(3)));
    Optional<BigDecimal> delta = LongDouble.parse(request.word(3));
    if (delta.isEmpty()) {
      throw new CommandError("value is NaN or Infinity");
    }
    ByteString old = value(request, rows).orElse(DecimalValue.of(0));
    rows.charge(LongDouble.workFor(old));
    ByteString sum = LongDouble.sum(LongDouble.parse(old, "hash value is not a float"), delta);
    put(request, rows, sum);
    return Reply.of(sum);
  }

  static Reply hget(Request request, Rows rows) {
    return Reply.orNil(value(request, rows));
  }

  static Reply hmget(Request request, Rows rows) {
    PagedMap hash = open(request, rows);
    return Replies.array(
        Arguments.from(request, 2), field -> Reply.orNil(hash.get(Names.key(field))));
  }

  static Reply hexists(Request request, Rows rows) {
    return Reply.truth(value(request, rows).isPresent());
  }

  static Reply hstrlen(Request request, Rows rows) {
    return Reply.of(value(request, rows).orElse(ByteString.EMPTY).size());
  }

  static Reply hlen(Request request, Rows rows) {
    return Reply.of(open(request, rows).size());
  }

  static Reply hkeys(Request request, Rows rows) {
    return Replies.array(all(request, rows), Names::reply);
  }

  static Reply hvals(Request request, Rows rows) {
    return Replies.array(all(request, rows), Replies::value);
  }

  static Reply hgetall(Request request, Rows rows) {
    return new Reply.Pairs(Replies.inTurns(all(request, rows), Names::reply, Replies::value));
  }
}
