package io.flotilla.client.atomically;

import io.flotilla.client.TransactionScope;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Supplier;

/**
 * Knows the run whose function, or a stage of whose reads, this thread is executing. That is set
 * only for the length of a call, so a simulation in one thread stays deterministic. Any thread.
 */
public final class CurrentRun {
  private static final int WARNED_STACKS_MAX = 1_000;

  /**
   * @param isOnLoop a fake runs the continuations of others on the thread that calls it, and this
   *     tells them from a function that blocks
   */
  private record Entry(RunKeys run, boolean isOnLoop) {}

  private static final ThreadLocal<Optional<Entry>> ENTRY =
      ThreadLocal.withInitial(Optional::empty);

  /** The hashes of the stacks that were warned of. */
  private static final Set<Integer> WARNED = new ConcurrentSkipListSet<>();

  private CurrentRun() {}

  /** The run that the calling code is a part of. */
  public static Optional<RunKeys> get() {
    return ENTRY.get().filter(entry -> entry.isOnLoop == entry.run.isOnLoop()).map(Entry::run);
  }

  /** Executes {@code code} as a part of {@code run}, or of none. */
  public static <T> T within(Optional<RunKeys> run, Supplier<T> code) {
    Runnable restore = set(run);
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

  private static Runnable set(Optional<RunKeys> run) {
    Optional<Entry> before = ENTRY.get();
    ENTRY.set(run.map(keys -> new Entry(keys, keys.isOnLoop())));
    return () -> ENTRY.set(before);
  }

  static void execute(Optional<RunKeys> run, Runnable code) {
    within(
        run,
        () -> {
          code.run();
          return true;
        });
  }

  /** A store calls this for each write that it starts. It warns once for each place in the code. */
  public static void noteWrite() {
    if (get().isPresent()) {
      warnOfWrite(new Throwable("the write was started here"));
    }
  }

  static void warnOfWrite(Throwable place) {
    if (WARNED.size() >= WARNED_STACKS_MAX) {
      WARNED.clear();
    }
    if (WARNED.add(Arrays.hashCode(place.getStackTrace()))) {
      System.getLogger(TransactionScope.class.getName())
          .log(
              System.Logger.Level.WARNING,
              "a write in the function of a transaction is no part of that transaction, so it is"
                  + " repeated with each run and never rolled back; write through tx, or after the"
                  + " transaction",
              place);
    }
  }
}
