import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.watch.Watch;
import io.flotilla.client.watch.WatchSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The load of {@code bench/watch/run}. The cases alternate, so that noise hits them alike. */
final class WatchLatency {
  private static final ByteString KEY = ByteString.copyFromUtf8("watched/key");
  private static final ByteString VALUE = ByteString.copyFrom(new byte[100]);
  private static final long TURN_NANOS = 500_000_000L;
  private static final int WARMUP_ROUNDS = 16;
  private static final int ROUNDS = 8;

  private record Case(String name, Optional<WatchSpec> spec, List<Long> nanos) {
    Case(String name, Optional<WatchSpec> spec) {
      this(name, spec, new ArrayList<>());
    }

    double millis(double quantile) {
      return nanos.stream().sorted().toList().get((int) (quantile * nanos.size())) / 1e6;
    }
  }

  public static void main(String[] arguments) {
    List<Case> cases =
        List.of(
            new Case("put, unwatched", Optional.empty()),
            new Case("watch of the key", Optional.of(WatchSpec.key(KEY))),
            new Case("watch of a prefix", Optional.of(WatchSpec.prefix(KEY.substring(0, 8)))));
    try (FlotillaClient writer = FlotillaClient.connect(arguments[0]);
        FlotillaClient reader = FlotillaClient.connect(arguments[0])) {
      for (int round = -WARMUP_ROUNDS; round < ROUNDS; round++) {
        for (Case each : cases) {
          Optional<Watch> watch = each.spec().map(spec -> reader.watch(spec).join());
          measure(writer, watch, round < 0 ? new ArrayList<>() : each.nanos());
          watch.ifPresent(Watch::close);
        }
      }
    }
    System.out.println("                    samples   p50 ms   p99 ms   p50 / put");
    for (Case each : cases) {
      System.out.printf(
          Locale.ROOT,
          "%-18s %8d %8.2f %8.2f %11.2f%n",
          each.name(),
          each.nanos().size(),
          each.millis(0.5),
          each.millis(0.99),
          each.millis(0.5) / cases.get(0).millis(0.5));
    }
  }

  private static void measure(FlotillaClient writer, Optional<Watch> watch, List<Long> nanos) {
    for (long end = System.nanoTime() + TURN_NANOS; System.nanoTime() - end < 0; ) {
      Optional<CompletableFuture<Long>> heard = watch.map(open -> timeOf(open.next()));
      long start = System.nanoTime();
      CompletableFuture<Long> answered = timeOf(writer.put(KEY, VALUE));
      answered.join();
      nanos.add(heard.orElse(answered).join() - start);
    }
  }

  private static CompletableFuture<Long> timeOf(CompletableFuture<?> event) {
    return event.thenApply(result -> System.nanoTime());
  }
}
