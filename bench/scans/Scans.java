import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.ScanPage;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** The load of {@code bench/scans/run}: {@code ENDPOINT (fill BYTES | scan MATCHING SECONDS)}. */
final class Scans {
  private static final int AT_ONCE = 50;
  private static final int LIMIT = 10;

  private final FlotillaClient client;
  private final LongAdder pages = new LongAdder();
  private final LongAdder bytes = new LongAdder();

  private Scans(FlotillaClient client) {
    this.client = client;
  }

  public static void main(String[] arguments) {
    try (FlotillaClient client = FlotillaClient.connect(arguments[0])) {
      if (arguments[1].equals("fill")) {
        new Scans(client).fill(Integer.parseInt(arguments[2]));
      } else {
        new Scans(client).scan(arguments[2], Integer.parseInt(arguments[3]));
      }
    }
  }

  private void fill(int valueBytes) {
    byte[] value = new byte[valueBytes];
    new Random(1).nextBytes(value);
    for (int matching = 1; matching <= 1_000; matching *= 10) {
      for (int row = 0; row < matching; row++) {
        ByteString key = ByteString.copyFromUtf8("large" + matching + ":" + row);
        client.put(key, ByteString.copyFrom(value)).join();
      }
    }
  }

  /** Prints pages and megabytes a second. A scan that fails ends the program. */
  private void scan(String matching, int seconds) {
    ByteString prefix = ByteString.copyFromUtf8("large" + matching + ":");
    long start = System.nanoTime();
    List<CompletableFuture<Void>> scanners = new ArrayList<>();
    for (int i = 0; i < AT_ONCE; i++) {
      scanners.add(repeat(prefix, start + TimeUnit.SECONDS.toNanos(seconds)));
    }
    scanners.forEach(CompletableFuture::join);
    double elapsed = (System.nanoTime() - start) / 1e9;
    System.out.println(pages.sum() / elapsed + " " + bytes.sum() / 1e6 / elapsed);
  }

  private CompletableFuture<Void> repeat(ByteString prefix, long end) {
    if (System.nanoTime() - end > 0) {
      return CompletableFuture.completedFuture(null);
    }
    return client
        .scan(prefix, LIMIT, Optional.empty())
        .thenAccept(this::count)
        .thenCompose(counted -> repeat(prefix, end));
  }

  private void count(ScanPage page) {
    pages.increment();
    page.rows().forEach(row -> bytes.add(row.value().value().size()));
  }
}
