package io.flotilla.threads.client;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;

/** Where an application runs its tasks. */
enum ThreadKind {
  COMMON_POOL,
  PARALLEL_STREAM,
  VIRTUAL_THREADS,
  FIXED_POOL,

  /** It has one thread and no spare one, so it refuses every managed wait. */
  FULL_POOL;

  /** Runs {@code count} tasks, which get their numbers in the order in which they begin. */
  void run(int count, IntConsumer task) {
    start(count, task).join();
  }

  CompletableFuture<Void> start(int count, IntConsumer task) {
    AtomicInteger numbers = new AtomicInteger();
    Runnable numbered = () -> task.accept(numbers.getAndIncrement());
    ExecutorService executor = newExecutor();
    // The tasks of a task lie in the queue of its thread, which runs them while it waits.
    CompletableFuture<Void> all =
        CompletableFuture.completedFuture(count)
            .thenComposeAsync(_ -> fork(count, numbered, executor), executor);
    return all.whenComplete((_, _) -> executor.shutdown());
  }

  /** The common pool ignores a shutdown. */
  ExecutorService newExecutor() {
    return switch (this) {
      case COMMON_POOL, PARALLEL_STREAM -> ForkJoinPool.commonPool();
      case VIRTUAL_THREADS -> Executors.newVirtualThreadPerTaskExecutor();
      case FIXED_POOL -> Executors.newFixedThreadPool(2);
      case FULL_POOL ->
          new ForkJoinPool(
              1,
              ForkJoinPool.defaultForkJoinWorkerThreadFactory,
              null,
              false,
              1,
              1,
              1,
              null,
              1,
              TimeUnit.MINUTES);
    };
  }

  private CompletableFuture<Void> fork(int count, Runnable task, Executor executor) {
    if (this == PARALLEL_STREAM) {
      IntStream.range(0, count).parallel().forEach(_ -> task.run());
      return CompletableFuture.allOf();
    }
    return CompletableFuture.allOf(
        IntStream.range(0, count)
            .mapToObj(_ -> CompletableFuture.runAsync(task, executor))
            .toArray(CompletableFuture<?>[]::new));
  }
}
