package io.flotilla.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Page;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Queries whose rows change meanwhile, and what they cost. */
final class TableQueriesTest extends TableScene {
  private static final Index<String> LENGTH = Index.of("length", text -> Tuple.of(text.length()));

  @Test
  void aRowThatChangesItsTupleAfterTheScanTakesItsNewPlace() {
    items.putAll(rows(3));
    tapped.afterScan("item/index/", () -> others.put("1000", Tuple.of("n0", 7)));

    assertThat(keys(items.find(BY_PRICE, Range.all()))).containsExactly("1001", "1002", "1000");
  }

  @Test
  void aRefillFindsARowThatHasMovedBackOverTheLastEntry() {
    items.putAll(rows(4, i -> Tuple.of("n" + i, 10 * i)));
    tapped.afterScan(
        "item/index/",
        () -> {
          others.delete("1000");
          others.put("1002", Tuple.of("n2", 5));
        });

    assertThat(keys(items.page(BY_PRICE, Range.all(), 2).rows().stream()))
        .containsExactly("1002", "1001");
  }

  @Test
  void anEntryThatChangesItsShardDuringTheScanComesFromTheHistory() {
    items.putAll(rows(2));
    moveDuringScans("x", () -> {});
    assertThat(keys(items.find(BY_NAME, Range.all()))).containsExactly("1001", "1000");

    moveDuringScans("a", () -> {});
    assertThat(items.count(BY_NAME, Range.all())).isEqualTo(2);

    moveDuringScans("b", fake::forgetChanges);
    assertThat(keys(items.find(BY_NAME, Range.all()))).containsExactly("1000", "1001");
  }

  /** Two scans read the shard of the new entry before a write, and that of the old one after it. */
  private void moveDuringScans(String name, Runnable then) {
    moveDuringScan(name + "-first", () -> moveDuringScan(name, then));
  }

  private void moveDuringScan(String name, Runnable then) {
    tapped.changeScan(
        "item/index/",
        page -> {
          TappedStore.elsewhere(() -> others.put("1000", Tuple.of(name, 0)));
          then.run();
          var rest =
              page.getRowsList().stream()
                  .filter(entry -> !entry.getValue().toStringUtf8().endsWith("1000"));
          return page.toBuilder().clearRows().addAllRows(rest.toList()).build();
        });
  }

  @Test
  void aLoopThatRaisesPricesMeetsEachRowOnce() {
    items.putAll(rows(100));
    List<String> met = new ArrayList<>();

    items
        .find(BY_PRICE, Range.all())
        .limit(300)
        .forEach(row -> {
          met.add(row.key());
          items.put(row.key(), Tuple.of(row.value().text(0), row.value().number(1) + 50));
        });

    assertThat(met).containsExactlyElementsOf(rows(100).keySet());
  }

  @Test
  void readsFollowTheRowsThatTheCallerTakes() {
    items.putAll(rows(200));
    tapped.takeReads("");

    for (Range range : List.of(Range.all(), Range.all().first(200))) {
      assertThat(items.find(BY_PRICE, range).findFirst()).isPresent();
      assertThat(tapped.takeReads("item/row/")).isEqualTo(32);
    }
    assertThat(items.find(BY_PRICE, Range.all().first(3))).hasSize(3);
    assertThat(tapped.takeReads("item/row/")).isEqualTo(3);
  }

  @Test
  @Tag("slow")
  void theFirstRowsAreNotAllHeldAtOnce() {
    String large = "v".repeat(1 << 18);
    Table<String, String> texts = store.table("t/", Codec.TEXT, Codec.TEXT, List.of(LENGTH));
    IntStream.range(0, 100).forEach(i -> texts.put("" + i, large));
    tapped.takeReads("");
    List<Long> reads = new ArrayList<>();

    texts.find(LENGTH, Range.all().first(90)).forEach(_ -> reads.add(tapped.takeReads("t/row/")));

    assertThat(reads).hasSize(90).filteredOn(count -> count > 0).containsExactly(64L, 26L);
  }

  @Test
  void aQueryThatCannotMatchItsIndexIsRefused() {
    Index<Tuple> byTag = Index.unique("tag", item -> Tuple.of(Tuple.tag(item.text(0))));
    open(List.of(byTag, BY_PRICE)).put("1", Tuple.of("ada", 1));
    Table<String, Tuple> table = open(List.of(byTag, BY_PRICE));

    for (Runnable query :
        List.<Runnable>of(
            () -> table.find(byTag, Tuple.of("ada")).count(),
            () -> table.lookUp(byTag, Tuple.of(Tuple.plainTag("ada"))),
            () -> table.count(byTag, byTag.bounds().to(Tuple.of("b")).range()),
            () -> table.find(BY_PRICE, Tuple.of(Tuple.tag(1))).count())) {
      assertThat(failure(Code.INVALID_ARGUMENT, query)).hasMessageContaining("Tuple.tag");
    }
    Range foreign = BY_PRICE.bounds().from(Tuple.of(1)).range().reverse();
    assertThat(failure(Code.INVALID_ARGUMENT, () -> table.find(byTag, foreign)))
        .hasMessageContaining("bounds of the index 'price'");
    assertThat(table.find(byTag, Tuple.of(Tuple.tag("bob")))).isEmpty();
    assertThat(table.find(byTag, Tuple.of(Tuple.tag("ada")))).hasSize(1);
  }

  @Test
  void aUniqueTupleIsLookedUpInTheTableInATransactionAndInAView() {
    assertThat(items.lookUp(BY_NAME, Tuple.of("ada"))).isEmpty();
    items.put("1", Tuple.of("ada", 1), PutOptions.ttl(HOUR));
    try (var view = store.view()) {
      fake.advance(HOUR);
      assertThat(items.lookUp(BY_NAME, Tuple.of("ada"))).isEmpty();
      assertThat(view.on(items).lookUp(BY_NAME, Tuple.of("ada")).map(Row::key)).contains("1");
    }
    store.runAtomically(tx -> {
      tx.on(items).put("2", Tuple.of("ada", 2));
      assertThat(tx.on(items).lookUp(BY_NAME, Tuple.of("ada")).map(Row::key)).contains("2");
    });

    assertThat(items.lookUp(BY_NAME, Tuple.of())).isEmpty();
    assertThat(items.lookUp(BY_NAME, Tuple.of("a".repeat(5_000)))).isEmpty();
    failure(Code.INVALID_ARGUMENT, () -> items.lookUp(BY_PRICE, Tuple.of(2)));
    others.drop("name");
    failure(Code.NO_INDEX, () -> items.lookUp(BY_NAME, Tuple.of("ada")));
  }

  @Test
  void aQueryWithoutATagInATransactionConflictsWithANewRow() {
    items.putAll(rows(2));
    List<Long> counts = new ArrayList<>();

    items.atomically(tx -> {
      tx.put("own", Tuple.of("own", 7));
      counts.add(tx.count(BY_PRICE, Range.all()));
      if (counts.size() == 1) {
        TappedStore.elsewhere(() -> others.put("new", Tuple.of("new", 5)));
      }
      return true;
    });

    assertThat(counts).containsExactly(3L, 4L);
  }

  @Test
  void theLaterWritesOfATransactionDoNotChangeItsStream() {
    items.putAll(rows(6));
    List<String> met = new ArrayList<>();

    items.atomically(tx -> {
      tx.find(BY_PRICE, Range.all().pageSize(2))
          .limit(20)
          .forEach(row -> {
            met.add(row.key());
            tx.put("copy" + row.key(), Tuple.of("copy" + row.key(), 50));
            tx.put("1003", Tuple.of("n3", 99));
          });
      return true;
    });

    assertThat(met).containsExactlyElementsOf(rows(6).keySet());
  }

  @Test
  void aLookUpFollowsATupleThatAnotherRowHasTakenOver() {
    items.put("1", Tuple.of("ada", 1));
    tapped.afterGet(
        "item/index/",
        () ->
            others.atomically(tx -> {
              tx.put("1", Tuple.of("eve", 1));
              tx.put("2", Tuple.of("ada", 2));
              return true;
            }));

    assertThat(items.lookUp(BY_NAME, Tuple.of("ada")).map(Row::key)).contains("2");
  }

  @Test
  void rowsAreReadByTheirKeysInBatchesAndPages() {
    items.putAll(rows(3));

    assertThat(items.getAll(List.of("1002", "none", "1000")).keySet())
        .containsExactly("1002", "1000");
    Page<String, Tuple> first = items.page(Range.all(), 2);
    Page<String, Tuple> last = items.page(Range.all(), 2, first.next().orElseThrow());
    assertThat(keys(first.rows().stream())).containsExactly("1000", "1001");
    assertThat(keys(last.rows().stream())).containsExactly("1002");
  }

  @Test
  void enumsInstantsAndBooleansAreInOrderAndComeBack() {
    List<Instant> times =
        List.of(
            Instant.MIN,
            Instant.EPOCH.minusNanos(1),
            Instant.EPOCH,
            Instant.ofEpochSecond(0, 1),
            Instant.MAX);
    var keyed = store.typed("", Codec.TUPLE, Codec.TEXT);
    for (Instant time : times.reversed()) {
      keyed.put(Tuple.of(DayOfWeek.MONDAY, true, time), "");
    }
    keyed.put(Tuple.of(DayOfWeek.MONDAY, false, Instant.MAX), "");

    List<Tuple> found = keyed.scan(Range.all()).map(Row::key).toList();
    assertThat(found)
        .extracting(key -> key.bool(1))
        .containsExactly(false, true, true, true, true, true);
    assertThat(found.subList(1, 6)).extracting(key -> key.instant(2)).isEqualTo(times);
    assertThat(found.getFirst().text(0)).isEqualTo("MONDAY");
  }
}
