package io.flotilla.copies.tables;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.base.shard.PageKey;
import io.flotilla.client.FlotillaClient;
import io.flotilla.client.blocking.TableDefinition;
import io.flotilla.client.blocking.TableKeys;
import io.flotilla.copies.ClusterClock;
import io.flotilla.copies.CopySeams;
import io.flotilla.copies.Records;
import io.flotilla.copies.line.JsonLine;
import io.flotilla.copies.tables.TableComparison.Difference;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Predicate;

/**
 * Finds the tables that a restore or an import touches, and changes nothing. Only a key that is
 * named like one of a table costs a read, which asks for that table's definition. Several threads
 * may note records at once.
 */
public final class TableSearch {
  /** So many prefixes without a table are remembered. The others are asked for again. */
  private static final int PLAIN_PREFIXES_MAX = 16_384;

  private final LiveTables live;
  private final CopySeams seams;
  private final ClusterClock clock;
  private final Map<ByteString, Found> tables = new ConcurrentSkipListMap<>(KeyOrder.UNSIGNED);
  private final Set<ByteString> plain = new ConcurrentSkipListSet<>(KeyOrder.UNSIGNED);
  private final NavigableMap<ByteString, CompletableFuture<Optional<TableDefinition>>> asked =
      new ConcurrentSkipListMap<>(KeyOrder.UNSIGNED);

  private static final class Found {
    final TableKeys keys;
    volatile Optional<TableDefinition> live = Optional.empty();
    volatile Optional<TableDefinition> saved = Optional.empty();
    volatile boolean hasFirstCopy;

    Found(ByteString prefix) {
      this.keys = new TableKeys(prefix);
    }

    List<ByteString> folders() {
      List<TableDefinition.Stored> indexes = live.or(() -> saved).orElseThrow().indexes();
      return TableComparison.folders(keys, Lists.transform(indexes, TableDefinition.Stored::name));
    }
  }

  public TableSearch(FlotillaClient client, CopySeams seams, ClusterClock clock) {
    this.live = new LiveTables(client, seams);
    this.seams = seams;
    this.clock = clock;
  }

  /** Takes the next record, under the key to which it would be written. */
  public void note(JsonLine.Change record) {
    for (ByteString prefix : TableKeys.prefixesOf(record.key())) {
      if (!PageKey.is(record.key())) {
        lookUp(prefix);
        noteDefinition(new TableKeys(prefix), record);
      }
    }
  }

  /** Takes the prefix of the keys that would be deleted, which may lie inside a table. */
  public void noteDeleted(ByteString start) {
    TableKeys.prefixesAround(start).forEach(this::lookUp);
  }

  /** The tables that have a live definition, without any comparison. */
  public List<TableFacts> liveTables() {
    takeAnswers();
    return tables.values().stream()
        .filter(table -> table.live.isPresent())
        .map(table -> new TableFacts(table.keys, table.live, table.saved, false, true, true))
        .toList();
  }

  /**
   * The facts of all tables, once all records are noted.
   *
   * @param records those records again; they are read only if a table has live keys that may stay
   * @param covers whether the command selects all keys with a prefix
   */
  public List<TableFacts> facts(Records records, CopyMode mode, Predicate<ByteString> covers)
      throws IOException {
    takeAnswers();
    tables.values().removeIf(table -> table.live.isEmpty() && table.saved.isEmpty());
    tables.values().forEach(table -> table.live = table.live.or(() -> live.otherCopy(table.keys)));
    TableComparison comparison = new TableComparison(live, seams, clock);
    if (!mode.deletesOthers()) {
      for (Found table : tables.values()) {
        long count = live.count(table.folders());
        if (count > 0) {
          comparison.add(table.keys, table.folders(), count);
        }
      }
      comparison.run(records);
    }
    return tables.values().stream()
        .map(table ->
            factsOf(table, mode, covers.test(table.keys.prefix()), comparison.of(table.keys)))
        .toList();
  }

  /**
   * @param compared is empty if no live row or entry was there to compare
   */
  private TableFacts factsOf(
      Found table, CopyMode mode, boolean isCovered, Optional<Set<Difference>> compared) {
    Set<Difference> differences = compared.orElseGet(() -> EnumSet.of(Difference.LACKS_A_RECORD));
    boolean hasOtherKeys = differences.contains(Difference.HAS_ANOTHER_KEY);
    boolean keepsLiveKeys =
        switch (mode) {
          case ADD_MISSING -> hasOtherKeys || differences.contains(Difference.HAS_ANOTHER_VALUE);
          case OVERWRITE -> hasOtherKeys;
          case REPLACE -> !isCovered || live.hasKey(table.folders(), row -> row.getLease() != 0);
          case REPLACE_ALL -> false;
        };
    boolean changesKeys =
        mode != CopyMode.ADD_MISSING
            || !table.hasFirstCopy
            || differences.contains(Difference.LACKS_A_RECORD);
    return new TableFacts(
        table.keys, table.live, table.saved, isCovered, changesKeys, keepsLiveKeys);
  }

  /** Any copy counts, because an incomplete backup may lack the first. */
  private void noteDefinition(TableKeys keys, JsonLine.Change record) {
    if (!keys.isCopy(record.key()) || !keys.isPossible()) {
      return;
    }
    Optional<TableDefinition> saved =
        record.value().flatMap(value -> LiveTables.parse(keys, value));
    if (saved.isPresent() || (record.key().equals(keys.firstCopy()) && record.value().isEmpty())) {
      tables.computeIfAbsent(keys.prefix(), Found::new).saved = saved;
    }
  }

  private void lookUp(ByteString prefix) {
    if (plain.contains(prefix) || asked.containsKey(prefix) || tables.containsKey(prefix)) {
      return;
    }
    TableKeys keys = new TableKeys(prefix);
    if (keys.isPossible()) {
      asked.put(prefix, live.definition(keys));
    }
    if (asked.size() >= LiveTables.READS_AT_ONCE) {
      takeAnswers();
    }
  }

  private void takeAnswers() {
    if (plain.size() > PLAIN_PREFIXES_MAX) {
      plain.clear();
    }
    for (var next = asked.pollFirstEntry(); next != null; next = asked.pollFirstEntry()) {
      ByteString prefix = next.getKey();
      Optional<TableDefinition> definition = seams.await(next.getValue());
      if (definition.isPresent()) {
        Found table = tables.computeIfAbsent(prefix, Found::new);
        table.live = definition;
        table.hasFirstCopy = true;
      } else {
        plain.add(prefix);
      }
    }
  }
}
