package io.flotilla.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.client.IdempotencyKey;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Tx;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * The part of {@link StoreContract} about keys that appear in a range without a tag, or leave it.
 */
interface PhantomsContract {
  KeyValueStore store();

  @Test
  default void noFormOfTransactionCommitsPastAKeyThatHasAppeared() {
    List<BiConsumer<BlockingStore<String, Long>, Consumer<Tx<String, Long>>>> forms =
        List.of(
            BlockingStore::runAtomically,
            (db, function) -> db.withConsistentReads(false).runAtomically(function),
            (db, function) -> db.runAtomically(IdempotencyKey.of("phantom"), function),
            (db, function) -> db.runAtomically(tx -> tx.runAtomically(function)),
            (db, function) -> db.runAtomically(_ -> db.runAtomically(function)));

    for (var form : forms) {
      assertThat(guestsAfterARace(store(), form)).containsExactly("rival");
    }
    assertThat(guestsAfterARace(new AtomicallyContract.Wrapper(store()), forms.getFirst()))
        .containsExactly("rival");
  }

  /** A rival books between the scan of the first run and its commit. */
  private static List<String> guestsAfterARace(
      KeyValueStore store,
      BiConsumer<BlockingStore<String, Long>, Consumer<Tx<String, Long>>> form) {
    BlockingStore<String, Long> room = numbers(store, "room/");
    room.deleteEverything();
    form.accept(
        room,
        tx -> {
          if (tx.scan(Range.all()).findAny().isEmpty()) {
            NestingContract.elsewhere(() -> room.put("rival", 1L));
            tx.put("guest", 1L);
          }
        });
    return room.scan(Range.all()).map(Row::key).toList();
  }

  @Test
  default void asynchronousRivalsFillARoomExactly() {
    Range room = Range.prefix("hall/");

    List<CompletableFuture<Boolean>> rivals =
        IntStream.range(0, 6)
            .mapToObj(rival ->
                store()
                    .atomically(tx ->
                        tx.scan(room)
                            .thenApply(page -> {
                              boolean hasRoom = page.rows().size() < 3;
                              if (hasRoom) {
                                tx.put("hall/" + rival, "");
                              }
                              return hasRoom;
                            })))
            .toList();

    assertThat(rivals.stream().filter(CompletableFuture::join)).hasSize(3);
    assertThat(store().count(room).join()).isEqualTo(3);
  }

  @Test
  default void onlyConsistentReadsHideAKeyThatMovesBetweenTwoPages() {
    BlockingStore<String, Long> parcels = numbers(store(), "parcel/");

    assertThat(sumsSeen(parcels)).containsExactly(111L);
    assertThat(sumsSeen(parcels.withConsistentReads(false))).containsExactly(11L, 111L);
  }

  /** The last key moves behind the cursor of the first run. */
  private static List<Long> sumsSeen(BlockingStore<String, Long> parcels) {
    parcels.deleteEverything();
    parcels.put("b", 1L);
    parcels.put("c", 10L);
    parcels.put("d", 100L);
    List<Long> sums = new ArrayList<>();
    parcels.runAtomically(tx -> {
      long front = tx.scan(Range.all().to("c")).mapToLong(Row::value).sum();
      parcels.independently(mover -> {
        mover.get("d").ifPresent(value -> mover.put("a", value));
        mover.delete("d");
        return true;
      });
      sums.add(front + tx.scan(Range.all().from("c").pageSize(1)).mapToLong(Row::value).sum());
    });
    return sums;
  }

  @Test
  default void anExceptionFromAnOutdatedRangeIsDiscarded() {
    BlockingStore<String, Long> orders = numbers(store(), "late/").withConsistentReads(false);

    long found =
        orders.atomically(tx -> {
          List<Row<String, Long>> rows = tx.scan(Range.all()).toList();
          if (rows.isEmpty()) {
            NestingContract.elsewhere(() -> orders.put("first", 7L));
          }
          return rows.getFirst().value();
        });

    assertThat(found).isEqualTo(7);
  }

  @Test
  default void aFunctionListsThousandsOfRows() {
    BlockingStore<String, Long> orders = numbers(store(), "order/");
    orders.putAll(
        IntStream.range(0, 2_500).boxed().collect(Collectors.toMap(Object::toString, _ -> 2L)));

    orders.runAtomically(tx -> tx.put("sum", tx.scan(Range.all()).mapToLong(Row::value).sum()));

    assertThat(orders.get("sum")).contains(5_000L);
    orders.deleteEverything();
  }

  private static BlockingStore<String, Long> numbers(KeyValueStore store, String prefix) {
    return store.blocking().typed("phantom/" + prefix, Codec.TEXT, Codec.LONG);
  }
}
