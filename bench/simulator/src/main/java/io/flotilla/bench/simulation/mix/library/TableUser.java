package io.flotilla.bench.simulation.mix.library;

import io.flotilla.base.check.Check;
import io.flotilla.bench.simulation.mix.Feature;
import io.flotilla.bench.simulation.mix.Run;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The only writer of some rows of a shared table. So it knows which of them each query must return,
 * whatever the others do. A value is a name, a colour and a team, with spaces between them.
 */
final class TableUser {
  private static final Index<String> BY_NAME =
      Index.unique("name", value -> Tuple.of(word(value, 0)));
  private static final Index<String> BY_COLOUR =
      Index.of("colour", value -> Tuple.of(word(value, 1)));
  private static final Index<String> BY_TEAM =
      Index.of("team", value -> Tuple.of(Tuple.tag(word(value, 2)), word(value, 1)));

  static final List<Index<String>> ADDED = List.of(BY_COLOUR, BY_TEAM);

  /** The old code may have this. Without a unique index, a write takes a shorter way. */
  static final List<Index<String>> NAMED = List.of(BY_NAME);

  static final String REFUSED = "old writer of a table refused";
  static final String DUPLICATE = "duplicate in a unique index";
  static final String QUERIED = "query of an added index";
  static final String EXPIRED = "row of a table expired";

  private static final List<String> COLOURS = List.of("red", "{red}", "z|", "~");
  private static final int KEYS = 8;
  private static final int NAMES = 40;

  private final Run run;
  private final RandomGenerator random;
  private final String owner;
  private final List<Index<String>> kept;
  private final Table<String, String> oldCode;
  private final Table<String, String> newCode;
  private final Map<String, String> model = new TreeMap<>();

  /** Rows with a lifetime, which may be gone. */
  private final Set<String> fading = new TreeSet<>();

  /** A write with an unknown outcome may still take effect, so its rows are given up. */
  private final List<String> keys = new ArrayList<>();

  private int keysMade;

  TableUser(
      Run run,
      BlockingStore<String, String> store,
      String owner,
      List<Index<String>> kept,
      RandomGenerator random) {
    this.run = run;
    this.random = random;
    this.owner = owner;
    this.kept = kept;
    this.oldCode = open(store, kept);
    this.newCode = open(store, withAdded(kept));
    while (keys.size() < KEYS) {
      keys.add(newKey());
    }
  }

  static Table<String, String> open(
      BlockingStore<String, String> store, List<Index<String>> indexes) {
    return store.table("table/", Codec.TEXT, Codec.TEXT, indexes);
  }

  static List<Index<String>> withAdded(List<Index<String>> kept) {
    return Stream.concat(kept.stream(), ADDED.stream()).toList();
  }

  /** Makes a write and a query. */
  void step() {
    List<String> written = List.of(oneOf(keys), oneOf(keys));
    Table<String, String> table = random.nextBoolean() ? oldCode : newCode;
    try {
      write(table, written.get(0), written.get(1));
      query(oneOf(withAdded(kept)));
    } catch (FlotillaException failure) {
      if (failure.code() == Code.DUPLICATE) {
        run.reached(DUPLICATE, 1);
      } else if (failure.code() == Code.NO_INDEX && table.equals(oldCode)) {
        run.reached(REFUSED, 1);
      } else {
        Application.requireOfFaults(failure);
      }
      if (!failure.isRetrySafe()) {
        keys.replaceAll(key -> written.contains(key) ? newKey() : key);
        model.keySet().retainAll(keys);
      }
    }
  }

  private void write(Table<String, String> table, String key, String other) {
    String value = "n" + random.nextInt(NAMES) + " " + oneOf(COLOURS) + " t" + random.nextInt(2);
    switch (random.nextInt(8)) {
      case 0 -> {
        table.delete(key);
        model.remove(key);
      }
      case 1 -> {
        table.atomically(tx -> {
          tx.delete(other);
          tx.put(key, value, PutOptions.keepLifetime());
          return true;
        });
        model.remove(other);
        model.put(key, value);
      }
      case 2 -> {
        table.put(key, value, soon());
        model.put(key, value);
        fading.add(key);
      }
      case 3 -> {
        if (table.touch(key, PutOptions.forever()).stored()) {
          fading.remove(key);
        }
      }
      default -> {
        table.put(key, value);
        model.put(key, value);
        fading.remove(key);
      }
    }
  }

  /** A wrong clock makes the deadline of a TTL provisional, and each is corrected by itself. */
  private PutOptions soon() {
    Duration left = Duration.ofMillis(1 + random.nextInt(3_000));
    return run.has(Feature.WRONG_CLOCK) || random.nextBoolean()
        ? PutOptions.expiresAt(Instant.ofEpochMilli(run.cluster.trueMillis()).plus(left))
        : PutOptions.ttl(left);
  }

  /** A row that is still there after the query was there all through it. */
  private void query(Index<String> index) {
    int word = index.equals(BY_NAME) ? 0 : index.equals(BY_COLOUR) ? 1 : 2;

    Comparator<String> order =
        Comparator.comparing((String key) -> word(model.getOrDefault(key, ""), word))
            .thenComparing(key -> word(model.getOrDefault(key, ""), 1))
            .thenComparing(Comparator.naturalOrder());
    boolean isReverse = random.nextBoolean();
    Range range =
        (isReverse ? Range.all().reverse() : Range.all()).pageSize(1 + random.nextInt(2 * KEYS));
    Optional<List<Row<String, String>>> rows =
        unlessUnready(() -> newCode.find(index, range).toList());
    if (rows.isEmpty()) {
      Check.that(!index.equals(BY_NAME), "tables: an index that every writer has is unready");
      return;
    }
    List<String> expected = new ArrayList<>(model.keySet());
    expected.sort(isReverse ? order.reversed() : order);
    List<String> found =
        rows.get().stream()
            .filter(row -> keys.contains(row.key()))
            .map(row -> row.key() + "=" + row.value())
            .toList();
    for (String key : List.copyOf(expected)) {
      if (fading.contains(key)
          && !found.contains(key + "=" + model.get(key))
          && newCode.get(key).isEmpty()) {
        expected.remove(key);
        model.remove(key);
        run.reached(EXPIRED, 1);
      }
    }
    List<String> lines = expected.stream().map(key -> key + "=" + model.get(key)).toList();
    Check.that(found.equals(lines), "tables: %s gives %s, and not %s", index, found, lines);
    run.reached(QUERIED, index.equals(BY_NAME) ? 0 : 1);
  }

  static <T> Optional<T> unlessUnready(Supplier<T> query) {
    try {
      return Optional.of(query.get());
    } catch (FlotillaException failure) {
      if (failure.code() != Code.NO_INDEX) {
        throw failure;
      }
      return Optional.empty();
    }
  }

  /** Some keys have a tag, and some a brace that begins none. */
  private String newKey() {
    return owner + "/" + keysMade++ + oneOf(List.of("", "", "{", "{tag}"));
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static String word(String value, int number) {
    return value.split(" ", -1)[number];
  }
}
