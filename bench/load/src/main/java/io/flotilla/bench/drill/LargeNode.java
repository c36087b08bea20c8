package io.flotilla.bench.drill;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.flotilla.bench.drill.history.RecordedLoad;
import io.flotilla.client.ClientConfig;
import io.flotilla.client.FlotillaClient;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Fills every node with documents, and then kills, restarts and replaces one. One thread. */
final class LargeNode {
  private static final int DOCUMENT_BYTES = 16_000;
  private static final int ITEMS = 4_096;

  /** An order repeats a few products, so that it compresses to about a sixth. */
  private static final int ITEMS_PER_DOCUMENT = 64;

  private static final int PUTS_IN_FLIGHT = 512;
  private static final int DOCUMENTS_CHECKED = 2_000;
  private static final long DEAD_MILLIS = 3_000;
  private static final long TELL_NANOS = 10_000_000_000L;
  private static final double GIGABYTE = 1e9;

  /** The deadline of a call that must succeed even on a very busy machine. */
  private static final Duration CALL_MAX = Duration.ofMinutes(2);

  private final long documents;
  private final byte[][] items =
      IntStream.range(0, ITEMS).mapToObj(LargeNode::item).toArray(byte[][]::new);
  private double fillSeconds;

  LargeNode(double gigabytes) {
    this.documents = (long) Math.ceil(gigabytes * GIGABYTE / DOCUMENT_BYTES);
  }

  /** Runs before the recorded clients start, which keeps their history short. */
  void fill(DrillSite site, Consumer<String> progress) {
    long begin = System.nanoTime();
    long told = begin;
    try (FlotillaClient client = connect(site)) {
      ArrayDeque<CompletableFuture<?>> puts = new ArrayDeque<>();
      for (long number = 0; number < documents; number++) {
        if (puts.size() == PUTS_IN_FLIGHT) {
          puts.remove().join();
        }
        puts.add(client.put(key(number), document(number)));
        if (System.nanoTime() - told >= TELL_NANOS) {
          told = System.nanoTime();
          progress.accept(gigabytes(number) + " of " + gigabytes(documents) + " are stored");
        }
      }
      puts.forEach(CompletableFuture::join);
    }
    fillSeconds = secondsSince(begin);
  }

  void play(DrillContext context) throws IOException {
    note(context, "storing " + gigabytes(documents) + " on each node", fillSeconds);
    int node = context.any(context.site().nodes());
    RecordedLoad.Fault dead = NodeFaults.kill(context, node);
    context.holdFully(DEAD_MILLIS);
    long begin = System.nanoTime();
    context.servers().start(node);
    dead.over();
    note(context, "the restart", secondsSince(begin));
    context.holdFully(NodeFaults.REST_MILLIS);

    begin = System.nanoTime();
    ReplicaChanges.wipe(context, node);
    note(context, "replacing its disk", secondsSince(begin));
    context.holdFully(NodeFaults.REST_MILLIS);
    requireDocuments(context);
  }

  /** Reads a sample. The final comparison of the replicas covers every row of the new disk. */
  private void requireDocuments(DrillContext context) {
    try (FlotillaClient client = connect(context.site())) {
      long step = Math.max(1, documents / DOCUMENTS_CHECKED);
      for (long number = 0; number < documents; number += step) {
        Optional<ByteString> found = client.get(key(number)).join();
        if (!found.equals(Optional.of(document(number)))) {
          context.problem("the acknowledged value of " + key(number).toStringUtf8() + " is lost");
          return;
        }
      }
    }
  }

  private static FlotillaClient connect(DrillSite site) {
    return FlotillaClient.connect(
        ClientConfig.of(site.endpoints()).withTls(site.tls()).withDeadline(CALL_MAX));
  }

  private static ByteString key(long number) {
    return ByteString.copyFromUtf8("order/" + Long.toHexString(Long.reverse(number)));
  }

  private ByteString document(long number) {
    SplittableRandom random = new SplittableRandom(number);
    int first = random.nextInt(ITEMS - ITEMS_PER_DOCUMENT);
    ByteBuffer out = ByteBuffer.allocate(DOCUMENT_BYTES);
    byte[] end = "{}]}".getBytes(StandardCharsets.US_ASCII);
    out.put(("{\"id\":" + number + ",\"items\":[").getBytes(StandardCharsets.US_ASCII));
    byte[] item = items[first];
    while (out.remaining() >= item.length + end.length) {
      out.put(item);
      item = items[first + random.nextInt(ITEMS_PER_DOCUMENT)];
    }
    while (out.remaining() > end.length) {
      out.put((byte) ' ');
    }
    return UnsafeByteOperations.unsafeWrap(out.put(end).array());
  }

  private static byte[] item(int number) {
    SplittableRandom random = new SplittableRandom(number);
    return String.format(
            Locale.ROOT,
            "{\"sku\":\"%x\",\"quantity\":%d,\"price_cents\":%d,\"currency\":\"EUR\"},",
            random.nextLong(),
            1 + random.nextInt(5),
            random.nextInt(20_000))
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static String gigabytes(long count) {
    return String.format(Locale.ROOT, "%.1f GB", count * DOCUMENT_BYTES / GIGABYTE);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }

  private static void note(DrillContext context, String what, double seconds) {
    context.note(String.format(Locale.ROOT, "%s took %.0f s", what, seconds));
  }
}
