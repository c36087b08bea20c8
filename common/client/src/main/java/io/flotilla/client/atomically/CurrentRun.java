package io.flotilla.client.atomically;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Knows the run whose function, or a stage of whose reads, this thread is executing. That is set
 * only for the length of a call, so a simulation in one thread stays deterministic. Any thread.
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

  /** The run that the calling code is a part of. */
  public static Optional<RunKeys> get() {
    return entry().filter(entry -> !entry.isApart).map(Entry::run);
  }

  /** Whether the calling code is inside {@link #apart}, while a run waits for it. */
  public static boolean isApart() {
    return entry().filter(Entry::isApart).isPresent();
  }

  private static Optional<Entry> entry() {
    return ENTRY.get().filter(entry -> entry.isOnLoop == entry.run.isOnLoop());
  }

  /** Executes {@code code} as a part of {@code run}, or of none. */
  public static <T> T within(Optional<RunKeys> run, Supplier<T> code) {
    return with(run.map(keys -> new Entry(keys, keys.isOnLoop(), false)), code);
  }

  /** Executes {@code code}, whose calls are meant to be no part of the current run. */
  public static <T> T apart(Supplier<T> code) {
    return with(entry().map(entry -> new Entry(entry.run, entry.isOnLoop, true)), code);
  }

  /**
   * Starts a call whose caller waits for it. The refusal of a {@link StrayCall} then ends no run.
   */
  public static <T> CompletableFuture<T> awaited(Supplier<CompletableFuture<T>> call) {
    Optional<RunKeys> run = get();
    return run.isPresent() ? run.get().awaited(call) : call.get();
  }

  private static <T> T with(Optional<Entry> entry, Supplier<T> code) {
    Runnable restore = set(entry);
    try {
      return code.get();
    } finally {
      restore.run();
    }
  }

  /**
   * Leaves the current run until the result is run. A thread of the JDK's common pool executes
   * other tasks while it waits for a future, and those must not join the run.
   */
  public static Runnable suspend() {
    return set(Optional.empty());
  }

  private static Runnable set(Optional<Entry> entry) {
    Optional<Entry> before = ENTRY.get();
    // Allocated first: an exhausted heap must not leave the thread in a run for good.
    Runnable restore = () -> ENTRY.set(before);
    ENTRY.set(entry);
    return restore;
  }

  static void execute(Optional<RunKeys> run, Runnable code) {
    within(
        run,
        () -> {
          code.run();
          return true;
        });
  }
}
