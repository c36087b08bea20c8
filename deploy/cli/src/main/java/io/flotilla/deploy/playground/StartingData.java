package io.flotilla.deploy.playground;

import com.google.protobuf.ByteString;
import io.flotilla.base.text.Reasons;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.handoff.Futures;
import io.flotilla.deploy.command.CommandFailure;
import io.flotilla.deploy.command.Exit;
import io.flotilla.deploy.config.Sizes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Fills a drill's own cluster, so that its moves and copies take time. The values are random,
 * because compression would otherwise leave little to copy.
 */
final class StartingData {
  static final String PREFIX = "data/";

  private static final int VALUE_BYTES = 4 << 10;
  private static final int PUTS_IN_FLIGHT = 512;
  private static final long TELL_NANOS = 10_000_000_000L;

  /** The timeout of a put that must succeed even on a very busy machine. */
  private static final Duration PUT_MAX = Duration.ofMinutes(2);

  private StartingData() {}

  static void write(List<String> endpoints, long bytes, Consumer<String> progress) {
    progress.accept("writing " + Sizes.text(bytes) + " of data");
    SplittableRandom random = new SplittableRandom(bytes);
    ArrayDeque<CompletableFuture<?>> puts = new ArrayDeque<>();
    long told = System.nanoTime();
    try (FlotillaClient client =
        FlotillaClient.connect(ClientConfig.of(endpoints).withDeadline(PUT_MAX))) {
      for (long written = 0; written < bytes; written += VALUE_BYTES) {
        if (puts.size() == PUTS_IN_FLIGHT) {
          puts.remove().join();
        }
        byte[] value = new byte[(int) Math.min(VALUE_BYTES, bytes - written)];
        random.nextBytes(value);
        String key = String.format(Locale.ROOT, "%s%09d", PREFIX, written / VALUE_BYTES);
        puts.add(client.put(ByteString.copyFromUtf8(key), ByteString.copyFrom(value)));
        if (System.nanoTime() - told >= TELL_NANOS) {
          told = System.nanoTime();
          progress.accept(Sizes.text(written) + " of " + Sizes.text(bytes) + " are written");
        }
      }
      puts.forEach(CompletableFuture::join);
    } catch (CompletionException failure) {
      throw CommandFailure.of(
          Exit.UNDECIDED,
          "the cluster did not take the plan's %s of data: %s",
          Sizes.text(bytes),
          Reasons.of(Futures.causeOf(failure)));
    }
  }
}
