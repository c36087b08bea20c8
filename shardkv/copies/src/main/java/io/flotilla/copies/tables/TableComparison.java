package io.flotilla.copies.tables;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.client.blocking.TableKeys;
import io.flotilla.copies.ClusterClock;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.Records;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.v1.GetResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Compares the live rows and entries of some tables with the records, in one pass over those. It
 * reads the live key of each record, and then scans for live keys that had none. One thread.
 */
final class TableComparison {
  /** A small filter errs far more often than it is built to. */
  private static final long FILTER_KEYS_MIN = 100_000;

  /** The chance to overlook a live key. For that, the filter needs 7 bytes a key. */
  private static final double FILTER_ERROR = 1e-12;

  /**
   * A group may remove a key so long before its deadline by the clock that the command has read.
   */
  private static final long CLOCK_MARGIN_MILLIS = 1_000;

  private final LiveTables live;
  private final CopySeams seams;
  private final ClusterClock clock;
  private final Map<ByteString, Compared> tables = new TreeMap<>(KeyOrder.UNSIGNED);
  private final List<Read> reads = new ArrayList<>();
  private long liveKeys;

  /** How a live table differs from the records. */
  enum Difference {
    LACKS_A_RECORD,
    HAS_ANOTHER_VALUE,
    HAS_ANOTHER_KEY
  }

  private record Compared(List<ByteString> folders, Set<Difference> differences) {}

  private record Read(Compared table, JsonLine.Change saved, CompletableFuture<GetResponse> live) {}

  TableComparison(LiveTables live, CopySeams seams, ClusterClock clock) {
    this.live = live;
    this.seams = seams;
    this.clock = clock;
  }

  /** The prefixes of a table's rows, and of the entries of these indexes. */
  static List<ByteString> folders(TableKeys table, List<String> indexes) {
    return Stream.concat(Stream.of(table.rows()), indexes.stream().map(table::entries)).toList();
  }

  /** Adds a table, of which the keys in {@code folders} are compared. There are about so many. */
  void add(TableKeys table, List<ByteString> folders, long count) {
    tables.put(table.prefix(), new Compared(folders, EnumSet.noneOf(Difference.class)));
    liveKeys += count;
  }

  void run(Records records) throws IOException {
    if (tables.isEmpty()) {
      return;
    }
    BloomFilter<byte[]> shared =
        BloomFilter.create(Funnels.byteArrayFunnel(), FILTER_KEYS_MIN + liveKeys, FILTER_ERROR);
    records.write(saved -> {
      ask(saved);
      if (reads.size() >= LiveTables.READS_AT_ONCE) {
        judgeAnswers(shared);
      }
    });
    judgeAnswers(shared);
    for (Compared table : tables.values()) {
      if (live.hasKey(table.folders, row -> !shared.mightContain(row.getKey().toByteArray()))) {
        table.differences.add(Difference.HAS_ANOTHER_KEY);
      }
    }
  }

  /** Empty for a table that was not added. */
  Optional<Set<Difference>> of(TableKeys table) {
    return Optional.ofNullable(tables.get(table.prefix())).map(Compared::differences);
  }

  private void ask(JsonLine.Change saved) {
    for (ByteString prefix : TableKeys.prefixesOf(saved.key())) {
      Compared table = tables.get(prefix);
      if (table != null
          && saved.value().isPresent()
          && table.folders.stream().anyMatch(saved.key()::startsWith)) {
        reads.add(new Read(table, saved, live.read(saved.key())));
      }
    }
  }

  private void judgeAnswers(BloomFilter<byte[]> shared) {
    for (Read read : reads) {
      GetResponse found = seams.await(read.live);
      if (!found.getFound()) {
        if (isSurelyAlive(read.saved)) {
          read.table.differences.add(Difference.LACKS_A_RECORD);
        }
      } else if (read.saved.isStateOf(found) && found.getLease() == 0) {
        shared.put(read.saved.key().toByteArray());
      } else if (clock.isAlive(read.saved)) {
        shared.put(read.saved.key().toByteArray());
        read.table.differences.add(Difference.HAS_ANOTHER_VALUE);
      }
    }
    reads.clear();
  }

  private boolean isSurelyAlive(JsonLine.Change saved) {
    return saved.expiresAt() == 0
        || clock.isAlive(
            new JsonLine.Change(
                saved.key(), saved.value(), saved.expiresAt() - CLOCK_MARGIN_MILLIS));
  }
}
