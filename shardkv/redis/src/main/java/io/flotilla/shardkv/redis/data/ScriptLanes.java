package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.lua.runtime.Limits;
import io.flotilla.shardkv.redis.script.Program;
import io.flotilla.shardkv.redis.script.Programs;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The two threads on which a node's scripts run, so that its main loop never waits for one. Every
 * script starts in the quick lane. One that exceeds its small limits starts anew in the slow lane,
 * where it delays only its like. The limits of the connections bound both queues.
 */
public final class ScriptLanes {
  /** A thread, and what one job may use there. */
  record Lane(Executor thread, Limits limits) {}

  private static final Limits QUICK = new Limits(20_000, 1 << 20);
  private static final Limits SLOW = new Limits(10_000_000, 32 << 20);

  final Lane quick;
  final Lane slow;
  final Programs programs = new Programs();

  /**
   * @param loops opens a loop with the given name
   */
  public ScriptLanes(Function<String, EventLoop> loops) {
    this.quick = new Lane(loops.apply("scripts")::execute, QUICK);
    this.slow = new Lane(loops.apply("slow-scripts")::execute, SLOW);
  }

  /** Compiles a script without running it, and continues on {@code loop}. */
  public void compile(ByteString source, EventLoop loop, Consumer<Program> then) {
    quick.thread.execute(
        () -> {
          Program program = programs.of(source);
          loop.execute(() -> then.accept(program));
        });
  }
}
