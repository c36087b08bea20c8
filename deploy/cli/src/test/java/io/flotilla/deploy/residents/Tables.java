package io.flotilla.deploy.residents;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.IndexStatus;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A table whose rows have TTLs. A ready index agrees with the rows, a unique one has no duplicates,
 * and an expired row stays gone.
 *
 * <p>Each brief row takes over the unique tuple of the one before it.
 */
final class Tables extends MapResident {
  static final String PREFIX = Home.PREFIX + "table/";
  private static final Index<Tuple> BY_KIND = Index.unique("kind", row -> Tuple.of(row.text(0)));
  private static final Index<Tuple> BY_VALUE = Index.of("value", row -> Tuple.of(row.text(1)));
  private static final List<Index<Tuple>> INDEXES = List.of(BY_KIND, BY_VALUE);
  private static final String FLEETING = "fleeting";
  private static final Duration FLEETING_TTL = Duration.ofSeconds(5);

  private final String prefix;

  Tables(String prefix) {
    this.prefix = prefix;
  }

  /** The backup has a fleeting row, which has expired before any event. */
  @Override
  public void work(Home home, int round) {
    super.work(home, round);
    Table<String, Tuple> table = table(home);
    INDEXES.stream().filter(index -> !isReady(table, index)).forEach(table::build);
    if (round == 1) {
      table.put(FLEETING, Tuple.of(FLEETING, "v1"), PutOptions.ttl(FLEETING_TTL));
    } else if (round == 2) {
      table.timeToLive(FLEETING).ifPresent(left -> home.seams().pause(left.plusSeconds(1)));
    }
  }

  @Override
  void put(Home home, String name, String value) {
    Tuple row = Tuple.of(name.startsWith(BRIEF) ? BRIEF : name, value);
    table(home).put(name, row, PutOptions.ttl(Duration.ofDays(1)));
  }

  @Override
  void delete(Home home, String name) {
    table(home).delete(name);
  }

  @Override
  SortedMap<String, String> read(Home home) {
    Table<String, Tuple> table = table(home);
    SortedMap<String, String> values = new TreeMap<>();
    List<Row<String, Tuple>> rows = table.scan(Range.all()).toList();
    for (Row<String, Tuple> row : rows) {
      values.put(row.key(), row.value().text(1));
      assertThat(table.timeToLive(row.key())).as("the TTL of %s", row.key()).isPresent();
    }
    INDEXES.forEach(index -> checkIfReady(table, index));
    if (isReady(table, BY_KIND)) {
      assertThat(rows).map(row -> row.value().text(0)).as("unique tuples").doesNotHaveDuplicates();
    }
    return values;
  }

  /** Returns whether the index is ready. A query must be right, or say that the index is not. */
  static <V> boolean checkIfReady(Table<String, V> table, Index<V> index) {
    boolean isReady = isReady(table, index);
    long count;
    try {
      count = table.count(index, Range.all());
    } catch (FlotillaException failure) {
      if (isReady || failure.code() != FlotillaException.Code.NO_INDEX) {
        throw failure;
      }
      return false;
    }
    List<String> keys = table.scan(Range.all()).map(Row::key).toList();
    assertThat(table.find(index, Range.all()).map(Row::key))
        .as("the rows by %s", index.name())
        .containsExactlyInAnyOrderElementsOf(keys);
    assertThat(count).as("the count by %s", index.name()).isEqualTo(keys.size());
    return isReady;
  }

  static boolean isReady(Table<?, ?> table, Index<?> index) {
    return table.indexes().stream()
        .anyMatch(it -> it.name().equals(index.name()) && it.state() == IndexStatus.State.READY);
  }

  private Table<String, Tuple> table(Home home) {
    return home.store().table(prefix, Codec.TEXT, Codec.TUPLE, INDEXES);
  }
}
