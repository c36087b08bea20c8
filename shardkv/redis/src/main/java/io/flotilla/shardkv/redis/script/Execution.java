package io.flotilla.shardkv.redis.script;

import com.google.protobuf.ByteString;
import io.flotilla.lua.Sandbox;
import io.flotilla.lua.runtime.Arguments;
import io.flotilla.lua.runtime.Limits;
import io.flotilla.lua.runtime.LuaError;
import io.flotilla.lua.runtime.LuaTable;
import io.flotilla.lua.runtime.Run;
import io.flotilla.shardkv.redis.resp.Reply;
import io.flotilla.shardkv.redis.resp.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** One run of a script. Its methods throw {@link LimitExceeded} beyond its limits. One thread. */
public final class Execution {
  private static final Sandbox SANDBOX = Sandbox.standard().with("redis", RedisTable.create());

  private final Function<Request, Reply> commands;
  private final Run run;
  private final Conversions conversions;

  /**
   * @param seed for {@code math.random}
   * @param commands executes what the script calls. The script cannot catch its exceptions.
   */
  public Execution(Limits limits, int seed, Function<Request, Reply> commands) {
    this.commands = commands;
    this.run = SANDBOX.start(limits, this);
    this.conversions = new Conversions(run);
    run.random().seed(seed);
  }

  /** Returns the script's result, or the error that it has raised. */
  public Reply run(Program.Compiled program, List<ByteString> keys, List<ByteString> arguments) {
    run.define("KEYS", conversions.list(keys));
    run.define("ARGV", conversions.list(arguments));
    try {
      return conversions.reply(program.script().run(run));
    } catch (LuaError error) {
      String place = " script: " + program.sha() + ", on @user_script:" + error.line() + ".";
      return new Reply.Failure(conversions.charged(textOf(error)) + place);
    }
  }

  /** Counts work that is done for the script outside the interpreter. */
  public void charge(long steps) {
    run.meter().step(steps);
  }

  public long steps() {
    return run.meter().steps();
  }

  Conversions conversions() {
    return conversions;
  }

  Reply call(Arguments arguments) {
    if (arguments.count() == 0) {
      return Reply.error("Please specify at least one argument for this redis lib call");
    }
    List<ByteString> words = new ArrayList<>(arguments.count());
    for (int i = 1; i <= arguments.count(); i++) {
      if (arguments.get(i) instanceof Double number) {
        words.add(conversions.bytes(conversions.exactText(number)));
      } else if (arguments.get(i) instanceof String text) {
        words.add(conversions.bytes(text));
      } else {
        return Reply.error("Lua redis lib command arguments must be strings or integers");
      }
    }
    return commands.apply(new Request(words));
  }

  private static String textOf(LuaError error) {
    if (error.value() instanceof LuaTable table) {
      return table.get("err") instanceof String text ? text : "ERR unknown error";
    }
    return "ERR " + error.getMessage();
  }
}
