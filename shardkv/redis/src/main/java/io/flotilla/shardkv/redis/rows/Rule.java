package io.flotilla.shardkv.redis.rows;

import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.function.BiFunction;

/** What a command does with its keys. */
public record Rule(Command command, Needs needs, BiFunction<Request, Rows, Reply> function) {
  /** How much a command must know about a key. Each includes the ones before it. */
  public enum Needs {
    /** Whether it exists, and its deadline. */
    HEAD,
    VALUE,
    /** The version, so it cannot commit together with an earlier write. */
    VERSION
  }

  /** A command that reads the value of its only key. */
  public static Rule read(String name, int arity, BiFunction<Request, Rows, Reply> function) {
    return new Rule(Command.onKey(name, arity, Command.Kind.READ), Needs.VALUE, function);
  }

  /** A command that may also change its only key. */
  public static Rule write(String name, int arity, BiFunction<Request, Rows, Reply> function) {
    return new Rule(Command.onKey(name, arity, Command.Kind.WRITE), Needs.VALUE, function);
  }

  /** This rule with a further flag on its command. */
  public Rule with(Command.Flag flag) {
    return new Rule(command.with(flag), needs, function);
  }

  public Reply apply(Request request, Rows rows) {
    try {
      return rows.run(this, request);
    } catch (CommandError error) {
      return error.reply();
    }
  }

  /** Runs the command inside an EXEC or a script, which goes on only after an error of Redis. */
  public Reply applyAsStep(Request request, Rows rows) {
    try {
      return rows.run(this, request);
    } catch (CommandError error) {
      // SAFETY redis-refusals-end-everything: a DEL would commit after its read was refused
      if (error.endsAll()) {
        throw error;
      }
      return error.reply();
    }
  }
}
