package io.flotilla.copies.tables;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.Range;
import io.flotilla.client.ReadLevel;
import io.flotilla.client.blocking.TableDefinition;
import io.flotilla.client.blocking.TableKeys;
import io.flotilla.client.handoff.BusyRepeats;
import io.flotilla.client.handoff.Futures;
import io.flotilla.client.request.Requests;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.KeyScan;
import io.flotilla.v1.GetResponse;
import io.flotilla.v1.KeyValue;
import io.flotilla.v1.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;

/** Reads the keys of tables, also while a restore has closed the cluster. */
final class LiveTables {
  /** The reads that a caller should have under way. */
  static final int READS_AT_ONCE = 512;

  private final FlotillaClient client;
  private final CopySeams seams;
  private final BusyRepeats repeats = new BusyRepeats();

  LiveTables(FlotillaClient client, CopySeams seams) {
    this.client = client;
    this.seams = seams;
  }

  CompletableFuture<GetResponse> read(ByteString key) {
    return repeats.call(() ->
        client.call(
            key,
            () -> Requests.get(key, ReadLevel.LINEARIZABLE).setOfRestore(true),
            Outcome::getGet));
  }

  /** Empty if there is no such table, or if the caller may not read its definition. */
  CompletableFuture<Optional<TableDefinition>> definition(TableKeys table) {
    return read(table.firstCopy())
        .thenApply(copy -> parse(table, copy.getValue()))
        .exceptionallyCompose(thrown ->
            Futures.causeOf(thrown) instanceof FlotillaException known && known.isDenial()
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(thrown));
  }

  /** The definition of a table that has lost its first copy, as in a forced recovery. */
  Optional<TableDefinition> otherCopy(TableKeys table) {
    return new KeyScan(client, seams)
        .first(Range.prefix(table.definitions()), row -> table.isCopy(row.getKey()))
        .flatMap(copy -> parse(table, seams.await(read(copy.getKey())).getValue()));
  }

  /** Empty for any other value, such as that of a plain key with the name of a definition. */
  static Optional<TableDefinition> parse(TableKeys table, ByteString value) {
    try {
      return value.isEmpty()
          ? Optional.empty()
          : Optional.of(TableDefinition.read(table.prefix(), value));
    } catch (FlotillaException unreadable) {
      return Optional.empty();
    }
  }

  /** Whether a key with one of these prefixes passes the test, which sees no values. */
  boolean hasKey(List<ByteString> prefixes, Predicate<KeyValue> test) {
    KeyScan keys = new KeyScan(client, seams);
    return prefixes.stream().anyMatch(prefix -> keys.first(Range.prefix(prefix), test).isPresent());
  }

  long count(List<ByteString> prefixes) {
    AtomicLong count = new AtomicLong();
    KeyScan keys = new KeyScan(client, seams);
    for (ByteString prefix : prefixes) {
      keys.forEachPage(Range.prefix(prefix), page -> count.addAndGet(page.size()));
    }
    return count.get();
  }
}
