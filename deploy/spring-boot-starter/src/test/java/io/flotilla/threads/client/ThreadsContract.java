package io.flotilla.threads.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.FencedLock;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import io.flotilla.client.coordination.HeldLock;
import io.flotilla.client.watch.KeyChange;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.spring.FlotillaCacheManager;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinTask;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.cache.Cache;

/**
 * What the manual's section on threads promises, for the cluster and the fake. It lives in this
 * module because that has all the libraries, and outside the package of the client, whose frames
 * count as no task. Each instance has keys of its own.
 */
@Timeout(120)
abstract class ThreadsContract {
  private static final int TASKS = 4;

  /** The JDK's default for the spare threads of the common pool. */
  private static final int SPARE_THREADS = 256;

  private final String prefix = "threads/" + UUID.randomUUID() + "/";
  private final KeyValueStore client;
  private final BlockingStore<String, Long> store;

  ThreadsContract(KeyValueStore client) {
    this.client = client;
    this.store = client.blocking().typed(prefix, Codec.TEXT, Codec.LONG);
  }

  /** The same client, which completes its calls on {@code executor}. */
  abstract KeyValueStore clientOn(Executor executor);

  @ParameterizedTest
  @EnumSource
  void aTaskIsNoPartOfATransactionThatWaitsOnItsThread(ThreadKind kind) {
    Table<String, Long> table = table();
    Cache cache = cacheOn(client);
    CompletableFuture<Boolean> others = new CompletableFuture<>();
    AtomicInteger done = new AtomicInteger();
    AtomicInteger actions = new AtomicInteger();
    kind.run(
        1 + TASKS,
        number -> {
          if (number == 0) {
            // A parallel stream may keep other tasks back until this one has ended.
            declineAfter(() -> {
              if (kind == ThreadKind.PARALLEL_STREAM) {
                others.completeOnTimeout(false, 100, TimeUnit.MILLISECONDS);
              }
              others.join();
            });
            return;
          }
          try {
            store.runAtomically(tx -> tx.put("order/" + number, 1L));
            store.increment("count", store.get("order/" + number).orElse(0L));
            store.afterCommit(actions::incrementAndGet);
            table.put("row" + number, (long) number);
            cache.put(number, "cached");
          } finally {
            if (done.incrementAndGet() == TASKS) {
              others.complete(true);
            }
          }
        });

    assertThat(store.count(Range.prefix("order/"))).isEqualTo(TASKS);
    assertThat(store.get("count")).contains((long) TASKS);
    assertThat(actions).hasValue(TASKS);
    for (int number = 1; number <= TASKS; number++) {
      assertThat(table.get("row" + number)).isPresent();
      assertThat(cache.get(number, String.class)).isEqualTo("cached");
    }
  }

  @ParameterizedTest
  @EnumSource
  void theStageOfAFutureThatAFunctionCompletesIsNoPartOfIt(ThreadKind kind) {
    CompletableFuture<String> shared = new CompletableFuture<>();
    CompletableFuture<Void> stage =
        shared.thenAccept(key -> store.runAtomically(tx -> tx.put(key, 1L)));
    kind.run(1, _ -> declineAfter(() -> shared.complete("other")));

    stage.join();
    assertThat(store.get("other")).contains(1L);
  }

  @Test
  void theStageOfAReadJoinsButNotThatOfAFutureWhichItCompletes() {
    CompletableFuture<Object> shared = new CompletableFuture<>();
    CompletableFuture<Boolean> other = shared.thenCompose(_ -> putAtomically("other"));
    CompletableFuture<Object> declined =
        client.atomically(tx -> {
          var _ = tx.get(prefix + "a").thenAccept(shared::complete);
          return tx.get(prefix + "b")
              .thenCompose(_ -> putAtomically("own"))
              .thenCompose(_ -> putAtomically("own too"))
              .thenCombine(shared, (_, _) -> true)
              .thenCompose(_ -> CompletableFuture.failedFuture(new Declined()));
        });

    assertThatThrownBy(declined::join).hasCauseInstanceOf(Declined.class);
    other.join();
    assertThat(store.scan(Range.all()).map(Row::key)).containsExactly("other");
  }

  @ParameterizedTest
  @EnumSource
  void whatAFunctionCallsItselfIsAPartOfIt(ThreadKind kind) {
    CompletableFuture<String> done = CompletableFuture.completedFuture("own");
    kind.run(
        1,
        _ ->
            declineAfter(() -> {
              done.thenAccept(key -> store.runAtomically(tx -> tx.put(key, 1L))).join();
              assertThatThrownBy(() -> List.of("stray").parallelStream().forEach(store::delete))
                  .hasMessageContaining("write through tx");
            }));

    assertThat(store.count(Range.all())).isZero();
  }

  @ParameterizedTest
  @EnumSource
  void tasksThatAreGivenTheTxWriteInItsTransaction(ThreadKind kind) {
    store.runAtomically(tx -> {
      kind.run(TASKS, number -> tx.put("{a}" + number, tx.get("{a}base").orElse(1L)));
      assertThat(store.independently(own -> own.exists("{a}0")).booleanValue()).isFalse();
    });

    assertThat(store.count(Range.all())).isEqualTo(TASKS);
  }

  @Test
  void aTaskOnTopOfAJoinedFunctionKeepsItsWritesAndDoesNotWaitForIt() {
    store.runAtomically(tx -> {
      CompletableFuture<String> key = new CompletableFuture<>();
      var _ = key.thenAccept(name -> tx.put(name, 1L));
      CompletableFuture<Void> second = key.thenRun(() -> tx.runAtomically(_ -> {}));
      declineAfter(() -> key.complete("outer"));
      assertThatThrownBy(second::join).hasMessageContaining("would wait for ever");
    });

    assertThat(store.scan(Range.all()).map(Row::key)).containsExactly("outer");
  }

  @ParameterizedTest
  @EnumSource
  void tasksTakeTurnsWithALock(ThreadKind kind) throws InterruptedException {
    Runnable count = () -> store.put("count", store.get("count").orElse(0L) + 1);
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    IntConsumer task =
        _ -> {
          threads.add(Thread.currentThread());
          try (HeldLock _ = store.lock("lock")) {
            count.run();
          }
          try (HeldLock _ = client.coordination().lock(prefix + "lock").join()) {
            count.run();
          }
          FencedLock lock = store.reentrantLock("lock");
          lock.lock();
          lock.lock();
          count.run();
          lock.unlock();
          lock.unlock();
        };
    CompletableFuture<Void> all;
    try (HeldLock _ = store.lock("lock")) {
      all = kind.start(TASKS, task);
      awaitParked(threads, 1);
    }

    all.join();
    assertThat(store.get("count")).contains(3L * TASKS);
    assertThat(store.leader("lock")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aTaskOnTopOfTheHolderIsRefusedTheLockAtOnce(ThreadKind kind) {
    FencedLock lock = store.reentrantLock("lock");
    CompletableFuture<Boolean> shared = new CompletableFuture<>();
    CompletableFuture<Void> stage =
        shared.thenRun(() -> {
          assertThat(lock.tryLock()).isFalse();
          assertThat(store.tryLock("lock", Duration.ofHours(1))).isEmpty();
          assertThatThrownBy(lock::lock).hasMessageContaining("would wait for ever");
          assertThatThrownBy(() -> store.lock("lock")).isInstanceOf(IllegalStateException.class);
          assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
          FencedLock own = store.reentrantLock("own");
          own.lock();
          assertThat(own.tryLock()).isTrue();
          own.unlock();
          own.unlock();
        });
    kind.run(
        1,
        _ -> {
          lock.lock();
          shared.complete(true);
          assertThat(lock.held().isHeld()).isTrue();
          lock.unlock();
        });

    stage.join();
    assertThat(store.leader("lock")).isEmpty();
  }

  @Test
  void aQueuedTaskIsRefusedTheLockOfTheTaskThatWaitsForIt() {
    ThreadKind.FULL_POOL.run(
        1,
        _ -> {
          try (HeldLock _ = store.lock("lock")) {
            var subtask = CompletableFuture.supplyAsync(() -> store.lock("lock"), pool());
            assertThatThrownBy(subtask::join).hasMessageContaining("would wait for ever");
          }
        });
  }

  @Test
  void aLockThatAnEndedTaskHasHandedOnIsWaitedFor() {
    try (ExecutorService thread = ThreadKind.FULL_POOL.newExecutor()) {
      HeldLock handedOn = CompletableFuture.supplyAsync(() -> store.lock("lock"), thread).join();
      Runnable next =
          () -> {
            var _ =
                CompletableFuture.runAsync(
                    handedOn::close, CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS));
            store.lock("lock").close();
          };
      CompletableFuture.runAsync(() -> CompletableFuture.runAsync(next, thread).join(), thread)
          .join();
    }
  }

  @Test
  void theSubtaskOfAHolderRunsWhileOtherTasksOfThePoolWait() throws InterruptedException {
    int waiters = Math.min(ForkJoinPool.getCommonPoolParallelism(), 16) + 2;
    CountDownLatch begun = new CountDownLatch(waiters);
    CompletableFuture<Void> all;
    try (HeldLock _ = store.lock("lock")) {
      all =
          ThreadKind.COMMON_POOL.start(
              waiters,
              _ -> {
                begun.countDown();
                store.lock("lock").close();
              });
      begun.await();
      assertThat(CompletableFuture.supplyAsync(() -> store.increment("count", 1)).join()).isOne();
    }
    all.join();
  }

  @Test
  void callsBeyondTheLimitOfThePoolWaitAndTakeEffectOnce() throws InterruptedException {
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    Set<Thread> threads = ConcurrentHashMap.newKeySet();
    BlockingStore<String, String> paused =
        pausedUntil(resumed, () -> threads.add(Thread.currentThread())).blocking();
    int tasks = ForkJoinPool.getCommonPoolParallelism() + SPARE_THREADS + 20;
    List<CompletableFuture<Long>> all =
        IntStream.range(0, tasks)
            .mapToObj(
                _ -> CompletableFuture.supplyAsync(() -> paused.increment(prefix + "count", 1)))
            .toList();
    try {
      awaitParked(threads, SPARE_THREADS + 1);
    } finally {
      resumed.complete(true);
    }

    assertThat(all).map(CompletableFuture::join).doesNotHaveDuplicates();
    assertThat(store.get("count")).contains((long) tasks);
  }

  @ParameterizedTest
  @EnumSource
  void oneOfSeveralTasksGetsAUniqueValue(ThreadKind kind) {
    Table<String, Long> table = table();
    AtomicInteger refused = new AtomicInteger();
    kind.run(
        TASKS,
        number -> {
          try {
            table.put("row" + number, 7L);
          } catch (FlotillaException duplicate) {
            assertThat(duplicate).hasMessageContaining("/row/row");
            refused.incrementAndGet();
          }
        });

    assertThat(refused).hasValue(TASKS - 1);
    assertThat(table.verify()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void anAsyncStageAndAStageOnAnExecutorMayBlock(ThreadKind kind) {
    ExecutorService executor = kind.newExecutor();
    client.get(prefix + "count").thenApplyAsync(_ -> store.increment("count", 1), executor).join();
    clientOn(executor).get(prefix + "count").thenApply(_ -> store.increment("count", 1)).join();
    executor.shutdown();

    assertThat(store.get("count")).contains(2L);
  }

  @ParameterizedTest
  @EnumSource
  void tasksShareOneLoadOfACachedValue(ThreadKind kind) {
    Cache cache = cacheOn(client);
    kind.run(
        TASKS,
        _ ->
            assertThat(cache.get("key", () -> "load " + store.increment("loads", 1)))
                .isEqualTo("load 1"));
  }

  @Test
  void tasksOnTopOfTwoLoadersDoNotWaitForEachOthersLoad() {
    Cache cache = cacheOn(client);
    CyclicBarrier loading = new CyclicBarrier(2);
    ThreadKind.VIRTUAL_THREADS.run(
        2,
        own -> {
          CompletableFuture<Integer> shared = new CompletableFuture<>();
          CompletableFuture<String> stage = shared.thenApply(key -> cache.get(key, () -> "value"));
          cache.get(
              own,
              () -> {
                loading.await();
                shared.complete(1 - own);
                return "value";
              });
          assertThat(stage.join()).isEqualTo("value");
        });
  }

  @Test
  void asynchronousCachedCallsWaitOnNoThreadOfAPool() throws InterruptedException {
    int calls = SPARE_THREADS + 20;
    CompletableFuture<Boolean> resumed = new CompletableFuture<>();
    CountDownLatch reading = new CountDownLatch(calls);
    AtomicBoolean isPoolUsed = new AtomicBoolean();
    Runnable note =
        () -> {
          isPoolUsed.compareAndSet(false, ForkJoinTask.inForkJoinPool());
          reading.countDown();
        };
    Cache cache = cacheOn(pausedUntil(resumed, note));
    Supplier<CompletableFuture<String>> method = () -> CompletableFuture.completedFuture("value");
    List<CompletableFuture<String>> all =
        IntStream.range(0, calls).mapToObj(key -> cache.retrieve(key % 20, method)).toList();
    try {
      assertThat(reading.await(1, TimeUnit.MINUTES)).isTrue();
    } finally {
      resumed.complete(true);
    }

    assertThat(all).map(CompletableFuture::join).containsOnly("value");
    assertThat(cache.retrieve(0).join()).isNotNull();
    assertThat(isPoolUsed).isFalse();
  }

  @Test
  void eachMethodOfTheFutureOfAWatchSeesItsChange() throws InterruptedException {
    List<Predicate<CompletableFuture<List<KeyChange>>>> questions =
        List.of(
            Future::isDone,
            next -> next.state() == Future.State.SUCCESS,
            next -> next.getNow(null) != null,
            ThreadsContract::hasResultNow);
    try (Watch watch = client.watch(WatchSpec.prefix(prefix)).join()) {
      for (var hasCome : questions) {
        CompletableFuture<List<KeyChange>> next = watch.next();
        store.increment("count", 1);
        while (!hasCome.test(next)) {
          Thread.sleep(1);
        }
        assertThat(next.resultNow()).hasSize(1);
      }
    }
  }

  private static void awaitParked(Set<Thread> threads, int count) throws InterruptedException {
    while (threads.size() < count
        || threads.stream().anyMatch(thread -> thread.getState() == Thread.State.RUNNABLE)) {
      Thread.sleep(1);
    }
  }

  private static boolean hasResultNow(Future<?> future) {
    try {
      return future.resultNow() != null;
    } catch (IllegalStateException _) {
      return false;
    }
  }

  private static Executor pool() {
    return ForkJoinTask.getPool();
  }

  private static final class Declined extends RuntimeException {}

  /** Runs a transaction that writes, does {@code work}, and then fails. */
  private void declineAfter(Runnable work) {
    assertThatThrownBy(() ->
            store.runAtomically(tx -> {
              tx.put("order/declined", 1L);
              work.run();
              throw new Declined();
            }))
        .isInstanceOf(Declined.class);
  }

  private CompletableFuture<Boolean> putAtomically(String key) {
    return client.atomically(tx -> {
      tx.put(prefix + key, "1");
      return CompletableFuture.completedFuture(true);
    });
  }

  private Table<String, Long> table() {
    Index<Long> byNumber = Index.unique("number", number -> Tuple.of(number));
    Table<String, Long> table = store.table("table/", Codec.TEXT, Codec.LONG, List.of(byNumber));
    table.build(byNumber);
    return table;
  }

  private Cache cacheOn(KeyValueStore on) {
    Codec<Object> text =
        Codec.of(value -> value.toString().getBytes(UTF_8), bytes -> new String(bytes, UTF_8));
    return new FlotillaCacheManager(on, prefix, text, Duration.ofHours(1)).getCache("cache");
  }

  /** A wrapper of the client that holds the calls on one key back, as a paused node would. */
  private KeyValueStore pausedUntil(CompletableFuture<Boolean> resumed, Runnable onCall) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.isDefault()) {
            return InvocationHandler.invokeDefault(proxy, method, arguments);
          } else if (!method.getName().equals("call")) {
            return invoke(method, arguments);
          }
          onCall.run();
          return resumed.thenCompose(_ -> (CompletableFuture<?>) invoke(method, arguments));
        };
    return (KeyValueStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {KeyValueStore.class}, handler);
  }

  private Object invoke(Method method, Object[] arguments) {
    try {
      return method.invoke(client, arguments);
    } catch (IllegalAccessException | InvocationTargetException failure) {
      throw new IllegalStateException(failure);
    }
  }
}
