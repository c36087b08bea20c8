import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.PutOptions;
import io.flotilla.client.ReadLevel;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The load of {@code bench/expiry/run}: {@code ENDPOINT ROUNDS}. */
final class MassExpiry {
  private static final int KEYS = 100_000;
  private static final int IN_FLIGHT = 512;
  private static final int WRITERS = 8;
  private static final long REMOVAL_MILLIS_MAX = 60_000;
  private static final long HOUR_MILLIS = 3_600_000;
  private static final long QUIET_MILLIS = 4_000;
  private static final ByteString VALUE = ByteString.copyFrom(new byte[100]);

  private final FlotillaClient client;

  private MassExpiry(FlotillaClient client) {
    this.client = client;
  }

  public static void main(String[] arguments) {
    System.out.println("put p99 ms: quiet   while removed   times   removed after s");
    try (FlotillaClient client = FlotillaClient.connect(arguments[0])) {
      MassExpiry load = new MassExpiry(client);
      // This warms up the servers, and shows how far ahead the deadlines must be.
      long start = System.currentTimeMillis();
      load.fill(start + HOUR_MILLIS);
      long fillMillis = System.currentTimeMillis() - start + QUIET_MILLIS;
      for (int round = Integer.parseInt(arguments[1]); round > 0; round--) {
        load.round(fillMillis);
      }
    }
  }

  private void round(long fillMillis) {
    long due = System.currentTimeMillis() + fillMillis + QUIET_MILLIS;
    fill(due);
    if (System.currentTimeMillis() > due - QUIET_MILLIS) {
      throw new IllegalStateException("the keys were not written in time");
    }
    write(due - QUIET_MILLIS, LongStream.builder());
    LongStream.Builder quiet = LongStream.builder();
    write(due, quiet);
    LongStream.Builder busy = LongStream.builder();
    write(due + 1_000, busy);
    while (isAnyLeft()) {
      if (System.currentTimeMillis() > due + REMOVAL_MILLIS_MAX) {
        throw new IllegalStateException("the keys were not removed in time");
      }
      write(System.currentTimeMillis() + 250, busy);
    }
    double seconds = (System.currentTimeMillis() - due) / 1e3;
    double before = p99Millis(quiet);
    double during = p99Millis(busy);
    System.out.printf(
        Locale.ROOT, "%17.2f %15.2f %7.2f %17.1f%n", before, during, during / before, seconds);
  }

  private void fill(long due) {
    ArrayDeque<CompletableFuture<?>> sent = new ArrayDeque<>();
    for (int i = 0; i < KEYS; i++) {
      Instant end = Instant.ofEpochMilli(due + i * 1_000L / KEYS);
      sent.add(client.put(key(i), VALUE, PutOptions.expiresAt(end)));
      if (sent.size() == IN_FLIGHT) {
        sent.remove().join();
      }
    }
    sent.forEach(CompletableFuture::join);
  }

  /** Looks at the keys that are due last. A stale read does not remove its key. */
  private boolean isAnyLeft() {
    return IntStream.range(KEYS - 100, KEYS)
        .anyMatch(i -> client.get(key(i), ReadLevel.STALE).join().isPresent());
  }

  private void write(long untilMillis, LongStream.Builder nanos) {
    IntStream.range(0, WRITERS)
        .mapToObj(writer -> repeat(writer, untilMillis, nanos))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private CompletableFuture<Void> repeat(int number, long untilMillis, LongStream.Builder nanos) {
    if (System.currentTimeMillis() >= untilMillis) {
      return CompletableFuture.completedFuture(null);
    }
    long start = System.nanoTime();
    return client
        .put(ByteString.copyFromUtf8("other:" + number % 1_000), VALUE)
        .thenCompose(
            done -> {
              synchronized (nanos) {
                nanos.add(System.nanoTime() - start);
              }
              return repeat(number + WRITERS, untilMillis, nanos);
            });
  }

  private static double p99Millis(LongStream.Builder nanos) {
    long[] all = nanos.build().toArray();
    Arrays.sort(all);
    return all[(int) (all.length * 0.99)] / 1e6;
  }

  private static ByteString key(int number) {
    return ByteString.copyFromUtf8("expiring:" + number);
  }
}
