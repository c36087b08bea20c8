import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Two clients at different nodes contend for locks or limiters. The script {@code run} has the
 * rules.
 */
final class Contest {
  static final int LIMIT = 3;

  private static final List<Integer> ADMITTED_BY_VISIT = List.of(2, 1, 0);
  private static final int KEYS = 16;
  private static final int WAKE_SECONDS_MAX = 30;
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** One client of a library of locks. */
  interface Locks {
    /** Returns what releases the lock, or nothing if another client has it. */
    Optional<Runnable> tryLock(String key);
  }

  private record Holder(int side, Runnable release) {}

  /** Each side has its own thread, because a lock may belong to the thread that took it. */
  private final List<Executor> threads =
      List.of(Executors.newSingleThreadExecutor(), Executors.newSingleThreadExecutor());

  private final String name;
  private final Path stop;

  Contest(String name, Path stop) {
    this.name = name;
    this.stop = stop;
  }

  Thread forLocks(List<Locks> sides) {
    return inRounds(round -> lockAndRelease(sides));
  }

  /** The waiting sides must get each lock long before their patience ends. */
  Thread forLocks(List<Locks> sides, List<Locks> waitingSides) {
    return inRounds(round -> {
      lockAndRelease(sides);
      handOver(waitingSides);
    });
  }

  Thread forLimiters(List<Predicate<String>> sides) {
    return inRounds(round -> exhaust(sides, round));
  }

  private void lockAndRelease(List<Locks> sides) {
    List<Holder> holders = new ArrayList<>();
    for (int i = 0; i < KEYS; i++) {
      String key = String.valueOf(i);
      List<Optional<Runnable>> locks = onBothSides(side -> sides.get(side).tryLock(key));
      long count = locks.stream().filter(Optional::isPresent).count();
      check(count == 1, key + " has " + count + " holders");
      int winner = locks.get(0).isPresent() ? 0 : 1;
      holders.add(new Holder(winner, locks.get(winner).orElseThrow()));
    }
    for (int i = 0; i < KEYS; i++) {
      LockSupport.parkNanos(PAUSE.toNanos());
      Holder holder = holders.get(i);
      Locks loser = sides.get(1 - holder.side);
      check(loser.tryLock(String.valueOf(i)).isEmpty(), i + " has a second holder");
      CompletableFuture.runAsync(holder.release, threads.get(holder.side)).join();
    }
  }

  private void handOver(List<Locks> sides) {
    Runnable release = take(sides, 0).join();
    for (int turn = 1; turn <= KEYS; turn++) {
      CompletableFuture<Runnable> waiter = take(sides, turn % 2);
      LockSupport.parkNanos(2 * PAUSE.toNanos());
      check(!waiter.isDone(), "a waiter has not waited");
      CompletableFuture.runAsync(release, threads.get(1 - turn % 2)).join();
      release = waiter.completeOnTimeout(null, WAKE_SECONDS_MAX, TimeUnit.SECONDS).join();
      check(release != null, "a waiter was not woken");
    }
    CompletableFuture.runAsync(release, threads.get(KEYS % 2)).join();
  }

  private CompletableFuture<Runnable> take(List<Locks> sides, int side) {
    return CompletableFuture.supplyAsync(
        () -> sides.get(side).tryLock("awaited").orElseThrow(), threads.get(side));
  }

  private void exhaust(List<Predicate<String>> sides, int round) {
    for (int wanted : ADMITTED_BY_VISIT) {
      for (int i = 0; i < KEYS; i++) {
        String key = round + "-" + i;
        List<Boolean> answers = onBothSides(side -> sides.get(side).test(key));
        long admitted = answers.stream().filter(Boolean::booleanValue).count();
        check(admitted == wanted, key + " admitted " + admitted + ", not " + wanted);
      }
    }
  }

  /** The last round begins after the faults. */
  Thread inRounds(IntConsumer play) {
    return new Thread(() -> {
      boolean isLast = false;
      for (int round = 0; !isLast; round++) {
        isLast = Files.exists(stop);
        play.accept(round);
      }
      System.out.println("works: " + name);
    });
  }

  private <T> List<T> onBothSides(IntFunction<T> call) {
    LockSupport.parkNanos(PAUSE.toNanos());
    var first = CompletableFuture.supplyAsync(() -> call.apply(0), threads.get(0));
    var second = CompletableFuture.supplyAsync(() -> call.apply(1), threads.get(1));
    return List.of(first.join(), second.join());
  }

  private void check(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(name + ": " + otherwise);
    }
  }
}
