package io.flotilla.bench.measure;

import io.flotilla.bench.load.Workload;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.blocking.BlockingStore;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The rate of threads that each wait for one call, beside as many calls with futures. */
final class BlockingPart {
  private static final int CALLERS = 64;
  private static final int TURN_MILLIS = 4_000;
  private static final int WARM_UP_TURNS = 2;
  private static final String VALUE = "x".repeat(100);

  /** Makes calls for one key until the time {@code endNanos}. The result is their number. */
  private interface Caller {
    Future<Long> start(String key, long endNanos);
  }

  private BlockingPart() {}

  static void measure(Lab lab, Section section) throws Exception {
    // While the servers still compile, they limit futures and threads alike.
    lab.driver.warm(
        lab.cluster().store,
        List.of(Load.of(Workload.PUT, CALLERS), Load.of(Workload.GET, CALLERS)));
    FlotillaClient client = lab.cluster().client;
    BlockingStore<String, String> store = client.blocking();
    ExecutorService threads = Executors.newFixedThreadPool(CALLERS);
    Table table = new Table("call", "futures, a second", "threads, a second", "ratio");
    try {
      compare(
          lab,
          table,
          "put",
          chains(key -> client.put(key, VALUE)),
          loops(threads, key -> store.put(key, VALUE)));
      compare(lab, table, "get", chains(client::get), loops(threads, store::get));
    } finally {
      threads.shutdownNow();
    }
    section.add(table);
  }

  private static void compare(Lab lab, Table table, String call, Caller futures, Caller threads)
      throws Exception {
    List<double[]> turns = new ArrayList<>();
    for (int turn = 0; turn < WARM_UP_TURNS + lab.rounds; turn++) {
      turns.add(new double[] {rate(lab, futures), rate(lab, threads)});
    }
    List<double[]> warm = turns.subList(WARM_UP_TURNS, turns.size());
    Sample withFutures = Sample.of(warm, rates -> rates[0]);
    Sample withThreads = Sample.of(warm, rates -> rates[1]);
    table.row(call, withFutures.median(), withThreads.median(), withThreads.over(withFutures));
  }

  private static double rate(Lab lab, Caller caller) throws Exception {
    long start = System.nanoTime();
    long end = start + TimeUnit.MILLISECONDS.toNanos(lab.sized(TURN_MILLIS));
    long calls = 0;
    for (Future<Long> each :
        IntStream.range(0, CALLERS).mapToObj(i -> caller.start("blocking/" + i, end)).toList()) {
      calls += each.get();
    }
    return calls * 1e9 / (double) (System.nanoTime() - start);
  }

  private static Caller loops(ExecutorService threads, Consumer<String> call) {
    return (key, end) ->
        threads.submit(
            () -> {
              long calls = 0;
              for (; System.nanoTime() - end < 0; calls++) {
                call.accept(key);
              }
              return calls;
            });
  }

  private static Caller chains(Function<String, CompletableFuture<?>> call) {
    return (key, end) -> {
      CompletableFuture<Long> total = new CompletableFuture<>();
      chain(() -> call.apply(key), end, 0, total);
      return total;
    };
  }

  private static void chain(
      Supplier<CompletableFuture<?>> call, long end, long calls, CompletableFuture<Long> total) {
    if (System.nanoTime() - end >= 0) {
      total.complete(calls);
      return;
    }
    var unused =
        call.get()
            .whenComplete(
                (value, failure) -> {
                  if (failure == null) {
                    chain(call, end, calls + 1, total);
                  } else {
                    total.completeExceptionally(failure);
                  }
                });
  }
}
