package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.shardkv.redis.script.Program;
import io.flotilla.shardkv.redis.script.Programs;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Where a node's scripts run, so that its main loop never waits for one. A script that exceeds the
 * limits of a lane starts anew in the next. The limits of the connections bound the queues.
 */
public final class ScriptLanes {
  /** A place to run, and what one job may use there. */
  enum Lane {
    /** The main loop, for compiled scripts that cost it less than handing them over would. */
    INLINE(2_000, 1 << 20),
    /** A thread that also compiles. */
    QUICK(20_000, 1 << 20),
    /** A thread on which a long script delays only its like. */
    SLOW(10_000_000, 32 << 20);

    final long steps;
    final long bytes;

    Lane(long steps, long bytes) {
      this.steps = steps;
      this.bytes = bytes;
    }
  }

  final Programs programs = new Programs();
  private final EventLoop quick;
  private final EventLoop slow;

  /**
   * @param loops opens a loop with the given name
   */
  public ScriptLanes(Function<String, EventLoop> loops) {
    this.quick = loops.apply("scripts");
    this.slow = loops.apply("slow-scripts");
  }

  /** Computes in a lane, and continues on {@code loop}, from which it is called. */
  <T> void run(Lane lane, Supplier<T> work, EventLoop loop, Consumer<T> then) {
    if (lane == Lane.INLINE) {
      then.accept(work.get());
      return;
    }
    EventLoop thread = lane == Lane.QUICK ? quick : slow;
    thread.execute(
        () -> {
          T result = work.get();
          loop.execute(() -> then.accept(result));
        });
  }

  /** Compiles a script without running it, and continues on {@code loop}. */
  public void compile(ByteString source, EventLoop loop, Consumer<Program> then) {
    run(Lane.QUICK, () -> programs.of(source), loop, then);
  }
}
