package io.flotilla.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Writes beside other threads, beside other releases, and of many rows. */
final class TableWritesTest extends TableScene {
  /** The next release stores the price as text, on which this one's function throws. */
  private static final Index<Tuple> NEXT_PRICE =
      Index.of("price", item -> Tuple.of(Long.parseLong(item.parts().get(1).toString())));

  private final Table<String, Tuple> next = open(List.of(BY_NAME, NEXT_PRICE));

  @Test
  void aThreadThatComesBetweenTheCheckAndTheWriteOfAnotherKeepsItsTuple() {
    items.put("gone", Tuple.of("ada", 0), PutOptions.ttl(HOUR));
    fake.advance(HOUR);

    items.atomically(tx -> {
      tapped.afterGet("item/row/gone", () -> tx.put("2", Tuple.of("ada", 2)));
      return failure(Code.DUPLICATE, () -> tx.put("1", Tuple.of("ada", 1)));
    });

    assertThat(keys(items.scan(Range.all()))).containsExactly("2");
    assertThat(items.verify()).isEmpty();
  }

  @Test
  void aWriteOnTopOfAnotherOfTheSameRowLeavesOneEntry() {
    AtomicReference<Runnable> task = new AtomicReference<>(() -> {});
    Index<Tuple> interrupted =
        Index.of(
            "price",
            item -> {
              task.getAndSet(() -> {}).run();
              return Tuple.of(item.number(1));
            });
    Table<String, Tuple> table = open(List.of(interrupted));
    table.put("1", Tuple.of("ada", 1));

    table.atomically(tx -> {
      task.set(() -> tx.put("1", Tuple.of("ada", 2)));
      tx.put("1", Tuple.of("ada", 3));
      return true;
    });

    assertThat(table.count(interrupted, Range.all())).isOne();
    assertThat(table.verify()).isEmpty();
  }

  @Test
  void ofManyThreadsWithOneTupleOneSucceeds() {
    others.atomically(tx -> {
      IntStream.range(0, 200)
          .parallel()
          .forEach(i -> {
            try {
              tx.put("" + i, Tuple.of("n" + i % 50, i));
            } catch (FlotillaException refusal) {
              assertThat(refusal.code()).isEqualTo(Code.DUPLICATE);
            }
          });
      return true;
    });

    assertThat(items.scan(Range.all())).hasSize(50);
    assertThat(items.verify()).isEmpty();
  }

  @Test
  void aNestedTransactionAndAThreadOutsideItCannotBothTakeATuple() {
    items.put("0", Tuple.of("eve", 0));

    Runnable both =
        () ->
            store.runAtomically(outer ->
                outer.runAtomically(inner -> {
                  inner.on(items).put("1", Tuple.of("ada", 1));
                  TappedStore.elsewhere(() -> outer.on(items).put("2", Tuple.of("ada", 2)));
                }));

    assertThat(failure(Code.INVALID_ARGUMENT, both)).hasMessageContaining("nested transaction");
    assertThat(items.scan(Range.all())).hasSize(1);
  }

  @Test
  void aReleaseThatCannotIndexARowDoesNotTakeItsTuple() {
    Index<Tuple> anyName =
        Index.unique("name", item -> Tuple.of(item.parts().getFirst().toString()));
    open(List.of(anyName, BY_PRICE)).put("1", Tuple.of(7, 1));

    failure(Code.UNREADABLE, () -> items.put("2", Tuple.of("7", 2)));
    failure(Code.UNREADABLE, () -> items.lookUp(BY_NAME, Tuple.of("7")));
    failure(Code.UNREADABLE, () -> items.touch("1", PutOptions.ttl(HOUR)));
    assertThat(keys(items.scan(Range.all()))).containsExactly("1");
  }

  @Test
  void noTupleOfARowIsTrustedIfAnyFunctionThrowsOnIt() {
    Index<Tuple> renamed = Index.unique("name", item -> Tuple.of(item.parts().getLast()));
    Table<String, Tuple> later = open(List.of(renamed, NEXT_PRICE));
    later.put("1", Tuple.of("misread", "1", "ada"));

    failure(Code.UNREADABLE, () -> items.put("2", Tuple.of("ada", 2)));
    items.delete("1");

    assertThat(versions("item/index/")).isEmpty();
  }

  @Test
  void anUnreadableRowStopsOnlyTheQueriesThatReachItAndCanBeDeletedOrReplaced() {
    items.put("good", Tuple.of("a", 1));
    next.put("deleted", Tuple.of("b", "2"));
    next.put("replaced", Tuple.of("c", "3"));
    store.put("item/row/replaced", "no tuple");

    assertThat(items.find(BY_PRICE, Range.all()).findFirst().map(Row::key)).contains("good");
    assertThat(failure(Code.UNREADABLE, () -> items.page(BY_PRICE, Range.all(), 2)))
        .hasMessageContaining("item/row/deleted");
    assertThat(items.delete("deleted")).isTrue();
    items.put("replaced", Tuple.of("d", 0));

    assertThat(keys(items.find(BY_PRICE, Range.all()))).containsExactly("replaced", "good");
    assertThat(versions("item/index/")).hasSize(4);
  }

  @Test
  void anUpdateThatKeepsItsTuplesWritesEntriesOnlyForALifetime() {
    items.put("1", Tuple.of("ada", 1, "a"));
    var before = versions("item/index/");

    items.put("1", Tuple.of("ada", 1, "b"));
    items.put("1", Tuple.of("ada", 1, "c"), PutOptions.keepLifetime());
    items.putAll(Map.of("1", Tuple.of("ada", 1, "d")));
    store.runAtomically(tx -> tx.on(items).put("1", Tuple.of("ada", 1, "e")));
    assertThat(versions("item/index/")).isEqualTo(before);

    items.put("1", Tuple.of("ada", 1), PutOptions.ttl(HOUR));
    assertThat(items.verify()).isEmpty();
    store.runAtomically(tx -> tx.on(items).put("1", Tuple.of("ada", 1)));
    fake.advance(HOUR.multipliedBy(2));
    assertThat(versions("item/index/")).hasSize(2);
  }

  @Test
  void aDuplicateNamesItsIndexAndTheOtherRow() {
    items.put("1", Tuple.of("ada", 1));

    FlotillaException duplicate = failure(Code.DUPLICATE, () -> items.put("2", Tuple.of("ada", 2)));

    assertThat(duplicate.index()).contains("name");
    assertThat(duplicate.key().orElseThrow().toStringUtf8()).isEqualTo("item/row/1");
  }

  @Test
  void manyRowsAreCheckedFirstAndSayHowFarTheyCame() {
    failure(
        Code.INVALID_ARGUMENT,
        () -> items.putAll(rows(200, i -> i < 199 ? Tuple.of("n" + i, i) : Tuple.of())));
    assertThat(versions("item/")).isEmpty();
    Map<String, Tuple> lastIsDuplicate = rows(200, i -> Tuple.of("n" + i % 199, i));
    items.atomically(tx -> failure(Code.DUPLICATE, () -> tx.putAll(lastIsDuplicate)));
    assertThat(versions("item/")).isEmpty();

    FlotillaException partial = failure(Code.UNKNOWN_OUTCOME, () -> items.putAll(lastIsDuplicate));

    assertThat(partial).hasMessageContaining("only the first 128 of 200 rows");
    assertThat(partial.index()).contains("name");
    assertThat(items.count(BY_NAME, Range.all())).isEqualTo(128);
  }
}
