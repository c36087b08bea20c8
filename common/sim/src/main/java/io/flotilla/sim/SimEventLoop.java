package io.flotilla.sim;

import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.Timeout;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/**
 * An event loop of a simulated process.
 *
 * <p>A task's disk time keeps the loop busy, so later tasks wait. Tasks that it submits, also to
 * its own loop, become visible when it ends. While the process is paused nothing runs and timers
 * are late. After the process dies the loop never runs again.
 */
public final class SimEventLoop implements EventLoop {
  /** How long a starved loop runs before it waits for the processor again. */
  private static final long SLICE_NANOS = 4_000_000;

  private final Simulation simulation;
  private final SimNode node;
  private final ProcessRun life;
  private final String label;
  private final String timerLabel;
  private final Queue<Runnable> queue = new ArrayDeque<>();
  private final Runnable wake = this::wake;
  private boolean wakeScheduled;
  private long busyUntilNanos;
  private long sliceEndNanos;

  /** A submitted task, held back until the submitting task ends. */
  record StagedTask(SimEventLoop target, Runnable task) {}

  /** A delayed task. {@code cancelled} is checked again just before it runs. */
  private final class Timer extends Event implements Timeout {
    private Runnable task;
    private boolean cancelled;

    Timer(long timeNanos, Runnable task) {
      super(timeNanos, simulation.nextSequence(), SimEventLoop.this.life, timerLabel, 0, () -> {});
      this.task = task;
    }

    @Override
    public void cancel() {
      cancelled = true;
      task = () -> {};
    }

    @Override
    boolean isOff() {
      return cancelled || super.isOff();
    }

    @Override
    void happen() {
      arrive(this::start);
    }

    private void start() {
      if (!cancelled) {
        cancelled = true;
        task.run();
      }
    }
  }

  SimEventLoop(Simulation simulation, SimNode node, ProcessRun life, String name) {
    this.simulation = simulation;
    this.node = node;
    this.life = life;
    this.label = name;
    this.timerLabel = name + " timer";
  }

  @Override
  public long nanoTime() {
    return node.clock().read(simulation.now());
  }

  @Override
  public void execute(Runnable task) {
    if (!life.isAlive()) {
      return;
    }
    if (simulation.isIdle()) {
      enqueue(task);
    } else {
      simulation.stage(new StagedTask(this, task));
    }
  }

  @Override
  public Timeout schedule(long delayNanos, Runnable task) {
    long delay = node.clock().toVirtual(Math.max(0, delayNanos));
    Timer timer = new Timer(simulation.now() + delay + simulation.jitterNanos(), task);
    if (life.isAlive()) {
      simulation.schedule(timer);
    }
    return timer;
  }

  @Override
  public boolean inLoop() {
    return simulation.isRunning(this);
  }

  /** Runs {@code task} in the current event if the loop is free; otherwise queues it. */
  void arrive(Runnable task) {
    long now = simulation.now();
    boolean free = queue.isEmpty() && busyUntilNanos <= now && !node.isPaused();
    if (free && !needsSlice() && life.isAlive()) {
      run(task);
    } else {
      enqueue(task);
    }
  }

  private void enqueue(Runnable task) {
    queue.add(task);
    scheduleWake(simulation.now() + simulation.jitterNanos());
  }

  private void scheduleWake(long notBeforeNanos) {
    if (!wakeScheduled) {
      wakeScheduled = true;
      long time = Math.max(notBeforeNanos, Math.max(busyUntilNanos, node.pausedUntilNanos()));
      simulation.schedule(time, life, label, 0, wake);
    }
  }

  private void wake() {
    wakeScheduled = false;
    if (node.isPaused()) {
      scheduleWake(node.pausedUntilNanos());
      return;
    }
    if (needsSlice()) {
      busyUntilNanos = simulation.now() + node.random("stalls").nextLong(node.stallNanosMax());
      sliceEndNanos = busyUntilNanos + SLICE_NANOS;
      scheduleWake(busyUntilNanos);
      return;
    }
    Runnable next = queue.poll();
    if (next != null) {
      run(next);
    }
  }

  private boolean needsSlice() {
    return node.stallNanosMax() > 0 && simulation.now() >= sliceEndNanos;
  }

  private void run(Runnable task) {
    simulation.enter(this);
    node.ranTask();
    long chargedNanos = 0;
    try {
      task.run();
      chargedNanos = simulation.leave();
    } catch (SimCrash crash) {
      // The node died at a disk call. Its staged tasks are dropped below.
      simulation.leave();
    } catch (RuntimeException | Error thrown) {
      simulation.leave();
      simulation.threw(node, thrown);
    }
    List<StagedTask> staged = simulation.staged();
    if (!life.isAlive()) {
      queue.clear();
      return;
    }
    busyUntilNanos = simulation.now() + chargedNanos + simulation.jitterNanos();
    if (chargedNanos == 0) {
      deliver(staged);
    } else if (!staged.isEmpty()) {
      long end = simulation.now() + chargedNanos;
      simulation.schedule(end, life, label, 0, () -> deliver(staged));
    }
    if (!queue.isEmpty()) {
      scheduleWake(busyUntilNanos);
    }
  }

  private static void deliver(List<StagedTask> staged) {
    for (StagedTask each : staged) {
      each.target.enqueue(each.task);
    }
  }
}
