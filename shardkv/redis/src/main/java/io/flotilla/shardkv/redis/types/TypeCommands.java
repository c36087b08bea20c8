package io.flotilla.shardkv.redis.types;

import static io.flotilla.shardkv.redis.Command.Flag.DESCRIBES;
import static io.flotilla.shardkv.redis.Command.Flag.REMOVES;
import static io.flotilla.shardkv.redis.rows.Rule.read;
import static io.flotilla.shardkv.redis.rows.Rule.write;

import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Command.Flag;
import io.flotilla.shardkv.redis.pages.Kind;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Rows;
import io.flotilla.shardkv.redis.rows.Rule;
import io.flotilla.shardkv.redis.types.BlockingPop.Pop;
import io.flotilla.shardkv.redis.types.Combination.Operator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;

/** The commands of the five types, with the arities and key positions of Redis. Immutable. */
public final class TypeCommands {
  private static final Command.Kind READ = Command.Kind.READ;
  private static final Command.Kind WRITE = Command.Kind.WRITE;

  /** A command's function, for one of several commands that share it. */
  private interface Variants<T> {
    Reply apply(Request request, Rows rows, T variant);
  }

  private static final List<Rule> HASHES =
      List.of(
          write("hset", -4, Hashes::hset).with(REMOVES),
          write("hmset", -4, Hashes::hmset).with(REMOVES),
          write("hsetnx", 4, Hashes::hsetnx),
          write("hdel", -3, Hashes::hdel).with(REMOVES),
          write("hincrby", 4, Hashes::hincrby),
          write("hincrbyfloat", 4, Hashes::hincrbyfloat),
          read("hget", 3, Hashes::hget),
          read("hmget", -3, Hashes::hmget),
          read("hexists", 3, Hashes::hexists).with(DESCRIBES),
          read("hstrlen", 3, Hashes::hstrlen).with(DESCRIBES),
          read("hlen", 2, Hashes::hlen).with(DESCRIBES),
          read("hkeys", 2, Hashes::hkeys),
          read("hvals", 2, Hashes::hvals),
          read("hgetall", 2, Hashes::hgetall),
          read("hrandfield", -2, with(Samples::sample, Kind.HASH)),
          read("hscan", -3, with(Scans::scan, Kind.HASH)));

  private static final List<Rule> SETS =
      List.of(
          write("sadd", -3, Sets::sadd),
          write("srem", -3, Sets::srem).with(REMOVES),
          write("spop", -2, Sets::spop),
          rule(new Command("smove", 4, WRITE, 1, 2, 1), Sets::smove),
          read("sismember", 3, Sets::sismember).with(DESCRIBES),
          read("smismember", -3, Sets::smismember).with(DESCRIBES),
          read("scard", 2, Sets::scard).with(DESCRIBES),
          read("smembers", 2, Sets::smembers),
          read("srandmember", -2, with(Samples::sample, Kind.SET)),
          read("sscan", -3, with(Scans::scan, Kind.SET)),
          counted("sintercard", -3, READ, SetCombinations::sintercard).with(DESCRIBES));

  private static final List<Rule> LISTS =
      List.of(
          write("lpush", -3, with(Lists::push, false)),
          write("rpush", -3, with(Lists::push, true)),
          write("lpushx", -3, with(Lists::pushIfExists, false)),
          write("rpushx", -3, with(Lists::pushIfExists, true)),
          write("lpop", -2, with(Pops::pop, false)),
          write("rpop", -2, with(Pops::pop, true)),
          counted("lmpop", -4, WRITE, atOnce(Pops::lmpop)),
          rule(new Command("lmove", 5, WRITE, 1, 2, 1), atOnce(Pops::lmove)),
          rule(new Command("rpoplpush", 3, WRITE, 1, 2, 1), atOnce(Pops::rpoplpush)),
          write("lset", 4, Lists::lset).with(REMOVES),
          write("ltrim", 4, Lists::ltrim).with(REMOVES),
          write("linsert", 5, ListSearches::linsert),
          write("lrem", 4, ListSearches::lrem).with(REMOVES),
          read("lpos", -3, ListSearches::lpos).with(DESCRIBES),
          read("llen", 2, Lists::llen).with(DESCRIBES),
          read("lindex", 3, Lists::lindex),
          read("lrange", 4, Lists::lrange));

  private static final List<Rule> SORTED_SETS =
      List.of(
          write("zadd", -4, ZaddCommand::zadd).with(REMOVES),
          write("zincrby", 4, ZaddCommand::zadd),
          write("zrem", -3, SortedSets::zrem).with(REMOVES),
          write("zremrangebyrank", 4, Bounds.RANK::remove).with(REMOVES),
          write("zremrangebyscore", 4, Bounds.SCORE::remove).with(REMOVES),
          write("zremrangebylex", 4, Bounds.LEX::remove).with(REMOVES),
          write("zpopmin", -2, with(Pops::zpop, false)),
          write("zpopmax", -2, with(Pops::zpop, true)),
          counted("zmpop", -4, WRITE, atOnce(Pops::zmpop)),
          read("zcard", 2, SortedSets::zcard).with(DESCRIBES),
          read("zscore", 3, SortedSets::zscore),
          read("zmscore", -3, SortedSets::zmscore),
          read("zrank", 3, with(SortedSets::rank, false)).with(DESCRIBES),
          read("zrevrank", 3, with(SortedSets::rank, true)).with(DESCRIBES),
          read("zcount", 4, Bounds.SCORE::count).with(DESCRIBES),
          read("zlexcount", 4, Bounds.LEX::count).with(DESCRIBES),
          read("zrange", -4, ZrangeCommand::zrange),
          read("zrevrange", -4, ZrangeCommand.fixed(Bounds.RANK, true)),
          read("zrangebyscore", -4, ZrangeCommand.fixed(Bounds.SCORE, false)),
          read("zrevrangebyscore", -4, ZrangeCommand.fixed(Bounds.SCORE, true)),
          read("zrangebylex", -4, ZrangeCommand.fixed(Bounds.LEX, false)),
          read("zrevrangebylex", -4, ZrangeCommand.fixed(Bounds.LEX, true)),
          rule(Command.storing("zrangestore", -5, 2, 2), ZrangeCommand::zrangestore),
          read("zrandmember", -2, with(Samples::sample, Kind.ZSET)),
          read("zscan", -3, with(Scans::scan, Kind.ZSET)),
          counted("zintercard", -3, READ, CombineCommand::zintercard).with(DESCRIBES));

  private static final List<Rule> STREAMS =
      List.of(
          write("xadd", -5, StreamWrites::xadd),
          write("xtrim", -4, StreamWrites::xtrim).with(REMOVES),
          write("xdel", -3, StreamWrites::xdel).with(REMOVES),
          read("xlen", 2, StreamReads::xlen).with(DESCRIBES),
          read("xrange", -4, with(StreamReads::range, false)),
          read("xrevrange", -4, with(StreamReads::range, true)),
          rule(new Command("xread", -4, READ, 2, 0, 1).with(Flag.STREAM_KEYS), new XreadCommand()));

  private static final List<Rule> BLOCKING_POPS =
      List.of(
          blockingPop("blpop", Kind.LIST, request -> Pops.blpop(request, false)),
          blockingPop("brpop", Kind.LIST, request -> Pops.blpop(request, true)),
          blockingPop("bzpopmin", Kind.ZSET, request -> Pops.bzpop(request, false)),
          blockingPop("bzpopmax", Kind.ZSET, request -> Pops.bzpop(request, true)),
          blockingMove("blmove", 6, Pops::lmove),
          blockingMove("brpoplpush", 4, Pops::rpoplpush),
          blockingCounted("blmpop", Kind.LIST, Pops::lmpop),
          blockingCounted("bzmpop", Kind.ZSET, Pops::zmpop));

  private TypeCommands() {}

  public static List<Rule> rules() {
    return Stream.of(
            HASHES,
            SETS,
            LISTS,
            SORTED_SETS,
            STREAMS,
            BLOCKING_POPS,
            combinations("union", Operator.UNION),
            combinations("inter", Operator.INTERSECTION),
            combinations("diff", Operator.DIFFERENCE))
        .flatMap(List::stream)
        .toList();
  }

  /** For example SUNION, SUNIONSTORE, ZUNION and ZUNIONSTORE. */
  private static List<Rule> combinations(String stem, Operator operator) {
    return List.of(
        rule(new Command("s" + stem, -2, READ, 1, -1, 1), with(SetCombinations::reply, operator)),
        rule(
            Command.storing("s" + stem + "store", -3, 2, -1),
            with(SetCombinations::store, operator)),
        counted("z" + stem, -3, READ, with(CombineCommand::reply, operator)),
        rule(
            Command.storing("z" + stem + "store", -4, 3, 0),
            with(CombineCommand::store, operator)));
  }

  private static <T> BiFunction<Request, Rows, Reply> with(Variants<T> function, T variant) {
    return (request, rows) -> function.apply(request, rows, variant);
  }

  private static BiFunction<Request, Rows, Reply> atOnce(Function<Request, Pop> form) {
    return (request, rows) -> form.apply(request).first(rows);
  }

  private static Rule blockingPop(String name, Kind kind, Function<Request, Pop> form) {
    return rule(new Command(name, -3, WRITE, 1, -2, 1), new BlockingPop(kind, -1, form));
  }

  private static Rule blockingMove(String name, int arity, Function<Request, Pop> form) {
    return rule(new Command(name, arity, WRITE, 1, 2, 1), new BlockingPop(Kind.LIST, -1, form));
  }

  private static Rule blockingCounted(String name, Kind kind, Function<Request, Pop> form) {
    return rule(
        new Command(name, -5, WRITE, 3, 0, 1),
        new BlockingPop(kind, 1, form.compose(Pops::shifted)));
  }

  /** A command whose first argument is the number of its keys. */
  private static Rule counted(
      String name, int arity, Command.Kind kind, BiFunction<Request, Rows, Reply> function) {
    return rule(new Command(name, arity, kind, 2, 0, 1), function);
  }

  private static Rule rule(Command command, BiFunction<Request, Rows, Reply> function) {
    return new Rule(command, Rule.Needs.VALUE, function);
  }
}
