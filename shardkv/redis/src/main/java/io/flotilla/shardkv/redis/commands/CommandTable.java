package io.flotilla.shardkv.redis.commands;

import static io.flotilla.shardkv.redis.Command.Flag.COPIES;
import static io.flotilla.shardkv.redis.Command.Flag.DESCRIBES;
import static io.flotilla.shardkv.redis.Command.Flag.EXPIRES;
import static io.flotilla.shardkv.redis.Command.Flag.REMOVES;
import static io.flotilla.shardkv.redis.Command.Kind.ADMIN;
import static io.flotilla.shardkv.redis.Command.Kind.CONNECTION;
import static io.flotilla.shardkv.redis.Command.Kind.READ;
import static io.flotilla.shardkv.redis.Command.Kind.WRITE;
import static io.flotilla.shardkv.redis.rows.Rule.read;
import static io.flotilla.shardkv.redis.rows.Rule.write;

import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.Command.Flag;
import io.flotilla.shardkv.redis.resp.Request;
import io.flotilla.shardkv.redis.rows.Deadline.Form;
import io.flotilla.shardkv.redis.rows.Rule;
import io.flotilla.shardkv.redis.rows.Rule.Needs;
import io.flotilla.shardkv.redis.types.TypeCommands;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** All commands that use data, with the arities and key positions of Redis. Immutable. */
public final class CommandTable {

  /** The commands that {@code ConnectionState} and {@code Keyspace} serve. */
  private static final List<Command> WITHOUT_RULE =
      List.of(
          // After a refused MULTI, its commands would run one by one.
          Command.keyless("multi", 1, CONNECTION).with(Flag.NO_RIGHTS),
          Command.keyless("exec", 1, CONNECTION).with(Flag.ENDS_MULTI),
          Command.keyless("discard", 1, CONNECTION),
          Command.keyless("unwatch", 1, CONNECTION),
          new Command("watch", -2, READ, 1, -1, 1).with(Flag.WATCHES),
          Command.keyless("scan", -2, READ),
          Command.keyless("keys", 2, READ),
          Command.keyless("randomkey", 1, READ),
          Command.keyless("dbsize", 1, READ),
          Command.keyless("flushdb", -1, ADMIN),
          Command.keyless("flushall", -1, ADMIN));

  /** Commands that the port lacks, and with which programs read a key before they remove it. */
  private static final List<Command> MISSING_READS =
      List.of(Command.onKey("sort", -2, READ), Command.onKey("sort_ro", -2, READ));

  private static final List<Rule> ON_STRINGS_AND_KEYS =
      List.of(
          read("get", 2, Strings::get),
          read("strlen", 2, Strings::strlen).with(DESCRIBES),
          read("getrange", 4, Strings::getrange),
          read("substr", 4, Strings::getrange),
          new Rule(new Command("mget", -2, READ, 1, -1, 1), Needs.VALUE, Strings::mget),
          write("set", -3, SetCommand::set).with(REMOVES),
          write("setnx", 3, Strings::msetnx),
          write("setex", 4, (request, rows) -> Strings.setex(request, rows, Form.EX)).with(REMOVES),
          write("psetex", 4, (request, rows) -> Strings.setex(request, rows, Form.PX))
              .with(REMOVES),
          write("getset", 3, Strings::getset),
          write("getdel", 2, Strings::getdel),
          write("getex", -2, SetCommand::getex),
          write("append", 3, Strings::append),
          write("setrange", 4, Strings::setrange).with(REMOVES),
          new Rule(new Command("mset", -3, WRITE, 1, -1, 2), Needs.HEAD, Strings::mset)
              .with(REMOVES),
          new Rule(new Command("msetnx", -3, WRITE, 1, -1, 2), Needs.HEAD, Strings::msetnx),
          new Rule(new Command("lcs", -3, READ, 1, 2, 1), Needs.VALUE, CommonSubsequence::lcs),
          write("incr", 2, Counters::add),
          write("decr", 2, Counters::add),
          write("incrby", 3, Counters::add),
          write("decrby", 3, Counters::add),
          write("incrbyfloat", 3, Counters::addFloat),
          read("getbit", 3, Bits::getbit),
          read("bitcount", -2, Bits::bitcount).with(DESCRIBES),
          read("bitpos", -3, Bits::bitpos).with(DESCRIBES),
          write("setbit", 4, Bits::setbit).with(REMOVES),
          new Rule(new Command("bitop", -4, WRITE, 2, -1, 1), Needs.VALUE, Bits::bitop)
              .with(COPIES),
          read("bitfield_ro", -2, BitFields::bitfield),
          write("bitfield", -2, BitFields::bitfield),
          write("expire", -3, Expiries::expire).with(EXPIRES),
          write("pexpire", -3, Expiries::expire).with(EXPIRES),
          write("expireat", -3, Expiries::expire).with(EXPIRES),
          write("pexpireat", -3, Expiries::expire).with(EXPIRES),
          write("persist", 2, Expiries::persist),
          deadline("ttl", Form.EX),
          deadline("pttl", Form.PX),
          deadline("expiretime", Form.EXAT),
          deadline("pexpiretime", Form.PXAT),
          read("type", 2, Keys::type).with(DESCRIBES),
          new Rule(new Command("exists", -2, READ, 1, -1, 1), Needs.HEAD, Keys::exists)
              .with(DESCRIBES),
          new Rule(new Command("touch", -2, READ, 1, -1, 1), Needs.HEAD, Keys::exists)
              .with(DESCRIBES),
          new Rule(new Command("del", -2, WRITE, 1, -1, 1), Needs.HEAD, Keys::del).with(REMOVES),
          new Rule(new Command("unlink", -2, WRITE, 1, -1, 1), Needs.HEAD, Keys::del).with(REMOVES),
          Eval.rule("eval", WRITE),
          Eval.rule("evalsha", WRITE),
          Eval.rule("eval_ro", READ),
          Eval.rule("evalsha_ro", READ),
          Publish.rule("publish"),
          Publish.rule("spublish"),
          read("dump", 2, Dumps::dump),
          write("restore", -4, Dumps::restore).with(REMOVES),
          write("restore-asking", -4, Dumps::restore).with(REMOVES),
          new Rule(new Command("memory", -2, READ, 2, 2, 1), Needs.VALUE, Keys::memory)
              .with(DESCRIBES),
          new Rule(new Command("object", -2, READ, 2, 2, 1), Needs.VALUE, Keys::object)
              .with(DESCRIBES),
          write("delifeq", 3, Keys::delifeq).with(REMOVES),
          write("delex", -2, Keys::delex).with(REMOVES),
          new Rule(new Command("rename", 3, WRITE, 1, 2, 1), Needs.VALUE, Keys::rename)
              .with(COPIES),
          new Rule(new Command("renamenx", 3, WRITE, 1, 2, 1), Needs.VALUE, Keys::renamenx),
          new Rule(new Command("copy", -3, WRITE, 1, 2, 1), Needs.VALUE, Keys::copy).with(COPIES),
          new Rule(Command.onKey("flotilla.version", 2, READ), Needs.VERSION, Keys::version)
              .with(DESCRIBES));

  private static final List<Rule> RULES =
      Stream.concat(ON_STRINGS_AND_KEYS.stream(), TypeCommands.rules().stream()).toList();

  private static final Map<String, Rule> BY_NAME = new LinkedHashMap<>();

  static {
    RULES.forEach(rule -> BY_NAME.put(rule.command().name(), rule));
  }

  private CommandTable() {}

  public static List<Command> commands() {
    return Stream.concat(RULES.stream().map(Rule::command), WITHOUT_RULE.stream()).toList();
  }

  public static Optional<Rule> ruleOf(String name) {
    return Optional.ofNullable(BY_NAME.get(name));
  }

  public static Optional<Command> missingRead(Request request) {
    return MISSING_READS.stream()
        .filter(read -> read.name().equals(request.keyword(0)) && read.fits(request))
        .findFirst();
  }

  private static Rule deadline(String name, Form form) {
    return new Rule(
        Command.onKey(name, 2, READ).with(DESCRIBES),
        Needs.HEAD,
        (request, rows) -> Expiries.show(request, rows, form));
  }
}
