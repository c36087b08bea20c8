package io.flotilla.shardkv.redis.rows;

import io.flotilla.shardkv.redis.Command;
import io.flotilla.shardkv.redis.CommandError;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.function.BiFunction;

/**
 * What a command does with its keys.
 *
 * @param hasScript whether it runs a script, so that it needs {@code ScriptRuns}
 */
public record Rule(
    Command command, Needs needs, boolean hasScript, BiFunction<Request, Rows, Reply> function) {
  /** How much a command must know about a key. Each includes the ones before it. */
  public enum Needs {
    /** Whether it exists, and its deadline. */
    HEAD,
    VALUE,
    /** The version, so it cannot commit together with an earlier write. */
    VERSION
  }

  public Rule(Command command, Needs needs, BiFunction<Request, Rows, Reply> function) {
    this(command, needs, /* hasScript= */ false, function);
  }

  public Reply apply(Request request, Rows rows) {
    try {
      return rows.run(function, request);
    } catch (CommandError error) {
      return error.reply();
    }
  }

  /** Runs the command inside an EXEC or a script, which goes on only after an error of Redis. */
  public Reply applyAsStep(Request request, Rows rows) {
    try {
      return rows.run(function, request);
    } catch (CommandError error) {
      // SAFETY redis-refusals-end-everything: a DEL would commit after its read was refused
      if (error.endsAll()) {
        throw error;
      }
      return error.reply();
    }
  }
}
