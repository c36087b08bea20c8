package io.flotilla.shardkv.redis.script;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.HeapBudget;
import io.flotilla.shardkv.service.call.Sender;
import io.flotilla.shardkv.service.queue.FairQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Where a node's scripts run, so that its main loop never waits for one. A script that exceeds the
 * limits of a lane starts anew in the next. The limits of the connections bound the queues.
 */
public final class ScriptLanes {
  /** A place to run, and what one job may use there. */
  public enum Lane {
    /** The main loop, for compiled scripts that cost it less than handing them over would. */
    INLINE(2_000, 1 << 20),
    /** A thread that also compiles. */
    QUICK(20_000, 1 << 20),
    /** A thread on which a long script or a large command delays only its like. */
    SLOW(10_000_000, 32 << 20);

    public final long steps;
    public final long bytes;

    Lane(long steps, long bytes) {
      this.steps = steps;
      this.bytes = bytes;
    }
  }

  public final Programs programs;
  private final Turns quick;
  private final Turns slow;

  /** The lanes of a node with ample memory. */
  public ScriptLanes(Function<String, EventLoop> loops) {
    this(loops, HeapBudget.SCRIPTS.of(HeapBudget.AMPLE_BYTES));
  }

  /**
   * @param loops opens a loop with the given name
   * @param programBytesMax the memory for compiled scripts
   */
  public ScriptLanes(Function<String, EventLoop> loops, long programBytesMax) {
    this.programs = new Programs(programBytesMax);
    this.quick = new Turns(loops.apply("scripts"));
    this.slow = new Turns(loops.apply("slow-scripts"));
  }

  /** Computes in a lane, and continues on {@code loop}, from which it is called. */
  public <T> void run(
      Lane lane, Sender sender, Supplier<T> work, EventLoop loop, Consumer<T> then) {
    if (lane == Lane.INLINE) {
      then.accept(work.get());
      return;
    }
    Turns thread = lane == Lane.QUICK ? quick : slow;
    thread.add(
        sender,
        () -> {
          T result = work.get();
          loop.execute(() -> then.accept(result));
        });
  }

  /** Compiles a script without running it, and continues on {@code loop}. */
  public void compile(ByteString source, EventLoop loop, Consumer<Program> then) {
    run(Lane.QUICK, Sender.NODE, () -> programs.of(source), loop, then);
  }

  /** The scripts of one thread take turns by the time that they have used. Owned by that thread. */
  private static final class Turns {
    private record Script(Sender sender, Runnable run) {}

    private final EventLoop thread;
    private final FairQueue<Script> waiting = new FairQueue<>();

    Turns(EventLoop thread) {
      this.thread = thread;
    }

    /** Any thread. */
    void add(Sender sender, Runnable run) {
      thread.execute(() -> {
        if (waiting.first().isEmpty()) {
          thread.execute(this::runFirst);
        }
        waiting.add(sender, new Script(sender, run), 1);
      });
    }

    /** Each script is a task, so those that have come meanwhile are added before the next one. */
    private void runFirst() {
      Script script = waiting.first().orElseThrow();
      long start = thread.nanoTime();
      script.run.run();
      waiting.charge(script.sender, thread.nanoTime() - start);
      waiting.remove(script.sender, script, 1);
      if (waiting.first().isPresent()) {
        thread.execute(this::runFirst);
      }
    }
  }
}
