package io.flotilla.bench.simulation.workload;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import io.flotilla.base.check.Check;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.TransactionScope;
import io.flotilla.sim.history.serial.Effect;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Random functions on {@link ListKeys}, most of which scan ranges across all shards.
 *
 * <p>A scan counts as a read of every key that could be in its range, and an absent key is an empty
 * list. So the checker sees a phantom as it sees any other missed write. With consistent reads,
 * each discarded run counts too, as a transaction that only reads.
 */
final class ListFunctions {
  private final ListKeys keys;
  private final RandomGenerator random;
  private int room;
  private long scanned;

  /** What one run of a function has read and written. */
  private final class Attempt {
    final TransactionScope tx;
    final List<Effect.Read> reads = new ArrayList<>();
    final List<Effect.Append> appends = new ArrayList<>();
    boolean hasScanned;

    Attempt(TransactionScope tx) {
      this.tx = tx;
    }

    CompletableFuture<Optional<ByteString>> get(String key) {
      return tx.get(copyFromUtf8(key))
          .thenApply(value -> {
            reads.add(ListKeys.read(key, value));
            return value;
          });
    }

    /**
     * Returns the rows in the order of the scan.
     *
     * @param possible the keys that {@code range} can have, in ascending order
     * @param first after so many rows it stops; 0 for all
     */
    CompletableFuture<SequencedMap<String, ByteString>> scan(
        Range range, List<String> possible, int first) {
      hasScanned = true;
      boolean isReverse = random.nextBoolean();
      List<String> ordered = isReverse ? possible.reversed() : possible;
      Range paged = (isReverse ? range.reverse() : range).pageSize(1 << random.nextInt(5));
      return pages(first > 0 ? paged.first(first) : paged, new LinkedHashMap<>())
          .thenApply(rows -> {
            Check.that(
                ordered.stream()
                        .filter(rows::containsKey)
                        .toList()
                        .equals(List.copyOf(rows.keySet()))
                    && (first == 0 || rows.size() <= first),
                "functions: a scan of %s has returned %s",
                ordered,
                rows.keySet());
            List<String> covered =
                first > 0 && rows.size() == first
                    ? ordered.subList(0, ordered.indexOf(rows.lastEntry().getKey()) + 1)
                    : ordered;
            reads.addAll(keys.reads(covered, key -> Optional.ofNullable(rows.get(key))));
            return rows;
          });
    }

    private CompletableFuture<SequencedMap<String, ByteString>> pages(
        Range rest, SequencedMap<String, ByteString> rows) {
      return tx.scan(rest)
          .thenCompose(page -> {
            page.rows().forEach(row -> rows.put(row.key().toStringUtf8(), row.value().value()));
            return page.next()
                .map(last -> pages(rest.after(last), rows))
                .orElseGet(() -> CompletableFuture.completedFuture(rows));
          });
    }

    /** The element that this run adds to {@code list}. */
    String element(String list) {
      appends.addAll(keys.appends(List.of(list)));
      return appends.getLast().element();
    }

    void append(String key) {
      tx.append(copyFromUtf8(key), ListKeys.encode(element(key)));
    }
  }

  ListFunctions(ListKeys keys, RandomGenerator random) {
    this.keys = keys;
    this.random = random;
  }

  /** How many functions with a scan have been answered. */
  long scanned() {
    return scanned;
  }

  ListCalls.Call any(KeyValueStore store) {
    return switch (random.nextInt(8)) {
      case 0, 1, 2 -> call(store, this::skew);
      case 3 -> call(store, this::survey);
      case 4, 5 -> call(store, this::skewByRange);
      case 6 -> call(store, this::relocate);
      default -> book(store);
    };
  }

  /**
   * Takes a seat if the room has space. Rivals take different seats, so only the range conflicts.
   */
  ListCalls.Call book(KeyValueStore store) {
    int tried = room;
    List<String> seats = keys.seats(tried);
    String seat = seats.get(random.nextInt(seats.size()));
    int capacity = 1 + tried % 2;
    return call(
        store,
        run ->
            run.scan(Range.prefix(keys.room(tried)), seats, random.nextBoolean() ? capacity : 0)
                .thenAccept(taken -> {
                  if (taken.size() < capacity) {
                    run.append(seat);
                  } else {
                    room = Math.max(room, Math.min(tried + 1, ListKeys.ROOMS - 1));
                  }
                }));
  }

  /** Reads two lists and extends one, which invites write skew. */
  private CompletableFuture<?> skew(Attempt run) {
    List<String> pair = keys.draw(random, 2);
    String written = pair.getFirst();
    return run.get(written)
        .thenAcceptBoth(
            run.get(pair.getLast()),
            (list, _) ->
                run.tx.put(copyFromUtf8(written), ListKeys.extended(list, run.element(written))));
  }

  /** Reads a range, and extends a list inside or outside of it. */
  private CompletableFuture<?> skewByRange(Attempt run) {
    List<String> pair = keys.draw(random, 2);
    CompletableFuture<?> range = someLists(run);
    return (random.nextBoolean() ? range : range.thenCompose(_ -> run.get(pair.getLast())))
        .thenRun(() -> run.append(pair.getFirst()));
  }

  /** Only reads: a key, a range, and the moving list, one after another or together. */
  private CompletableFuture<?> survey(Attempt run) {
    CompletableFuture<?> key = run.get(keys.draw(random, 1).getFirst());
    return random.nextBoolean()
        ? key.thenCompose(_ -> someLists(run)).thenCompose(_ -> places(run))
        : CompletableFuture.allOf(key, someLists(run), places(run));
  }

  /** Finds the moving list by a scan, extends it, and stores it under another key. */
  private CompletableFuture<?> relocate(Attempt run) {
    String to = keys.places.get(random.nextInt(keys.places.size()));
    return places(run)
        .thenAccept(found -> {
          found.keySet().forEach(from -> run.tx.delete(copyFromUtf8(from)));
          Optional<ByteString> list = found.values().stream().findFirst();
          run.tx.put(copyFromUtf8(to), ListKeys.extended(list, run.element(ListKeys.MOVING)));
        });
  }

  private CompletableFuture<SequencedMap<String, ByteString>> places(Attempt run) {
    return run.scan(Range.prefix(keys.placesPrefix), keys.places, 0);
  }

  private CompletableFuture<?> someLists(Attempt run) {
    List<String> names = keys.names();
    int low = random.nextBoolean() ? 0 : random.nextInt(names.size());
    int high = random.nextBoolean() ? names.size() : random.nextInt(low, names.size()) + 1;
    Range range = Range.prefix(keys.prefix);
    range = low > 0 ? range.from(names.get(low)) : range;
    range = high < names.size() ? range.to(names.get(high)) : range;
    return run.scan(
        range, names.subList(low, high), random.nextInt(3) == 0 ? random.nextInt(1, 4) : 0);
  }

  /** Only the last run may commit. */
  private ListCalls.Call call(KeyValueStore store, Function<Attempt, CompletableFuture<?>> body) {
    boolean hasConsistentReads = random.nextBoolean();
    List<Attempt> runs = new ArrayList<>();
    List<Effect> lastRun = new ArrayList<>();
    CompletableFuture<Attempt> answer =
        store
            .withConsistentReads(hasConsistentReads)
            .atomically(tx -> {
              Attempt run = new Attempt(tx);
              runs.add(run);
              return body.apply(run)
                  .thenApply(_ -> {
                    lastRun.clear();
                    lastRun.add(new Effect(run.reads, List.of(), run.appends));
                    return run;
                  });
            });
    return new ListCalls.Call(
        answer.thenApply(last -> {
          scanned += last.hasScanned ? 1 : 0;
          Stream<Effect> discarded =
              runs.stream()
                  .filter(run -> hasConsistentReads && !run.equals(last))
                  .map(run -> new Effect(run.reads, List.of(), List.of()));
          return Stream.concat(discarded, lastRun.stream()).toList();
        }),
        lastRun);
  }
}
