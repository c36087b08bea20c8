package io.flotilla.client.atomically;

import io.flotilla.client.handoff.TaskStack;
import java.lang.StackWalker.StackFrame;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Knows the run whose function, or a stage of whose reads, this thread is executing. That is set
 * only for the length of a call, so a simulation in one thread stays deterministic. Any thread.
 *
 * <p>A task that the JDK runs on top of the function is no part of the run: see {@link TaskStack}.
 * If its transaction joined, it would return normally and then be discarded with the run.
 */
public final class CurrentRun {

  /**
   * @param isOnLoop a fake runs the continuations of others on the thread that calls it, and this
   *     tells them from a function that blocks
   * @param isApart the function is starting a transaction that is no part of its run
   */
  private record Entry(RunKeys run, boolean isOnLoop, boolean isApart) {}

  private static final ThreadLocal<Optional<Entry>> ENTRY =
      ThreadLocal.withInitial(Optional::empty);

  private CurrentRun() {}

  /** The run that the calling code is a part of. If there may be one, this looks at the stack. */
  public static Optional<RunKeys> get() {
    return onThread().filter(_ -> isCalledByRun());
  }

  /** The run of this thread, whose function may lie beneath the calling task. */
  static Optional<RunKeys> onThread() {
    return entry().filter(entry -> !entry.isApart).map(Entry::run);
  }

  /** Whether the calling code belongs to the same task as the run {@link #onThread}. */
  static boolean isCalledByRun() {
    return !TaskStack.above(CurrentRun::setsEntry).isStacked();
  }

  /** Whether a run cannot go on until the calling code returns, be that a part of it or not. */
  public static boolean isWaiting() {
    return entry().isPresent();
  }

  private static Optional<Entry> entry() {
    return ENTRY.get().filter(entry -> entry.isOnLoop == entry.run.isOnLoop());
  }

  /** Executes {@code code} as a part of {@code run}, or of none. */
  public static <T> T within(Optional<RunKeys> run, Supplier<T> code) {
    return with(run.map(keys -> new Entry(keys, keys.isOnLoop(), false)), code);
  }

  /** Like {@link #within}, for code without a result. */
  public static void execute(Optional<RunKeys> run, Runnable code) {
    within(
        run,
        () -> {
          code.run();
          return true;
        });
  }

  /** Executes {@code code}, whose calls are meant to be no part of the current run. */
  public static <T> T apart(Supplier<T> code) {
    return with(entry().map(entry -> new Entry(entry.run, entry.isOnLoop, true)), code);
  }

  /**
   * Starts a call whose caller waits for it. The refusal of a {@link StrayCall} then ends no run.
   */
  public static <T> CompletableFuture<T> awaited(Supplier<CompletableFuture<T>> call) {
    Optional<RunKeys> run = onThread();
    return run.isPresent() ? run.get().awaited(call) : call.get();
  }

  private static <T> T with(Optional<Entry> entry, Supplier<T> code) {
    Optional<Entry> before = ENTRY.get();
    ENTRY.set(entry);
    try {
      return code.get();
    } finally {
      ENTRY.set(before);
    }
  }

  private static boolean setsEntry(StackFrame frame) {
    return frame.getClassName().equals(CurrentRun.class.getName())
        && frame.getMethodName().equals("with");
  }
}
