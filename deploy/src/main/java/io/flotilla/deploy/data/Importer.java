package io.flotilla.deploy.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.text.TextException;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.deploy.shell.CommandFailure;
import io.flotilla.deploy.shell.Exit;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Puts the records of a file, many at a time. One thread.
 *
 * <p>Two records of one key are never in flight together: the later line must win, and a retry
 * could reorder them.
 */
public final class Importer {
  private static final int IN_FLIGHT_MAX = 512;
  private static final long IN_FLIGHT_BYTES_MAX = 8 << 20;

  private final FlotillaClient client;
  private final String file;
  private final ArrayDeque<Sent> inFlight = new ArrayDeque<>();
  private final Map<ByteString, CompletableFuture<?>> keys = new TreeMap<>(KeyOrder.UNSIGNED);
  private long bytesInFlight;
  private final AtomicLong imported = new AtomicLong();

  /** Puts every record, overwriting existing keys. */
  public Importer(FlotillaClient client, String file) {
    this.client = client;
    this.file = file;
  }

  /**
   * Imports all records, or throws where it stopped and how many were imported before.
   *
   * @param progress receives the number of acknowledged records
   */
  public long run(RecordReader records, LongConsumer progress) throws IOException {
    try {
      for (var next = records.next(); next.isPresent(); next = records.next()) {
        send(records.line(), next.get());
        progress.accept(imported.get());
      }
    } catch (TextException bad) {
      drain();
      throw CommandFailure.of(
          Exit.UNKNOWN,
          "%s:%d: %s; the file changed after it was checked; %d records were imported",
          file,
          bad.line(),
          bad.reason(),
          imported.get());
    }
    drain();
    return imported.get();
  }

  /** How many of the first records have been acknowledged. Any thread. */
  long imported() {
    return imported.get();
  }

  private void send(long line, ImportRecord found) {
    CompletableFuture<?> before = keys.get(found.key());
    while (before != null && keys.get(found.key()) == before) {
      takeOldest();
    }
    while (inFlight.size() >= IN_FLIGHT_MAX || bytesInFlight > IN_FLIGHT_BYTES_MAX) {
      takeOldest();
    }
    CompletableFuture<?> call = found.putInto(client);
    inFlight.add(new Sent(line, found.key(), found.value().size(), call));
    bytesInFlight += found.value().size();
    keys.put(found.key(), call);
  }

  private void drain() {
    while (!inFlight.isEmpty()) {
      takeOldest();
    }
  }

  private void takeOldest() {
    Sent oldest = inFlight.remove();
    bytesInFlight -= oldest.bytes();
    try {
      oldest.call().join();
    } catch (CompletionException failure) {
      throw failed(oldest.line(), failure);
    }
    keys.remove(oldest.key(), oldest.call());
    imported.incrementAndGet();
  }

  /** Waits for the writes in flight, so that the reported count is exact. */
  private CommandFailure failed(long line, CompletionException failure) {
    long others = 0;
    for (Sent sent : inFlight) {
      others += sent.call().handle((done, bad) -> bad == null).join() ? 1 : 0;
    }
    inFlight.clear();
    int exit =
        failure.getCause() instanceof FlotillaException known
            ? Exit.of(known.code())
            : Exit.UNKNOWN;
    return CommandFailure.of(
        exit,
        "%s:%d: not imported: %s; all %d records before it were, and %d after it",
        file,
        line,
        CommandFailure.reasonOf(failure),
        imported.get(),
        others);
  }

  private record Sent(long line, ByteString key, int bytes, CompletableFuture<?> call) {}
}
