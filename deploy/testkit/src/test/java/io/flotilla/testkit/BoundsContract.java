package io.flotilla.testkit;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.client.FlotillaException;
import io.flotilla.client.KeyValueStore;
import io.flotilla.client.Lease;
import io.flotilla.client.PutOptions;
import io.flotilla.client.Range;
import io.flotilla.client.Transaction;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.BlockingView;
import io.flotilla.client.blocking.Bounds;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Page;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Tuple;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** The part of {@link StoreContract} about bounds, pages with cursors, and the tags of tuples. */
interface BoundsContract {
  KeyValueStore store();

  @Test
  default void aBoundOutsideThePrefixIsRefusedByEveryRead() {
    BlockingStore<String, String> db = letters("stray/");
    Range dir = Range.prefix("{d}/");
    try (BlockingView<String, String> view = db.view()) {
      for (Range range :
          List.of(dir.from("m"), dir.from("~"), dir.to("m"), dir.from("m").first(1))) {
        Stream.<ThrowingCallable>of(
                () -> db.scan(range).toList(),
                () -> db.count(range),
                () -> db.page(range, 1),
                () -> view.scan(range).toList(),
                () -> view.count(range),
                () -> db.atomically(tx -> tx.scan(range).toList()),
                () -> Transaction.empty(range))
            .forEach(call -> assertRefused(call, ""));
        assertRefused(() -> db.count(range), "does not start with the prefix 'stray/{d}/'");
      }
    }
  }

  @Test
  default void anEndBeyondThePrefixAndATokenOfAnotherScanKeepTheirResults() {
    BlockingStore<String, String> db = letters("beyond/");
    Range dir = Range.prefix("{d}/");
    for (Range range : List.of(dir.to("{d}0"), dir.to("~"), dir.after(copyFromUtf8("a")))) {
      assertThat(db.count(range)).isEqualTo(5);
      assertThat(db.<Long>atomically(tx -> tx.scan(range).count())).isEqualTo(5);
    }
    assertThat(db.count(dir.after(copyFromUtf8("~")))).isZero();
  }

  @Test
  default void typedBoundsSelectTuplesInAStoreAViewAndATransaction() {
    BlockingStore<Tuple, String> files =
        store().blocking().typed("files/", Codec.TUPLE, Codec.TEXT);
    Tuple.Tag folder = Tuple.tag(7);
    Stream.of("im", "img", "img\0", "img2", "imh")
        .forEach(name -> files.put(Tuple.of(folder, name, 1), name));
    files.put(Tuple.of(Tuple.tag(8), "img", 1), "elsewhere");
    Bounds<Tuple> images = files.bounds().textPrefix(Tuple.of(folder, "img"));
    Map<Bounds<Tuple>, List<String>> expected =
        Map.of(
            images,
            List.of("img", "img\0", "img2"),
            images.from(Tuple.of(folder, "img1")),
            List.of("img2"),
            files.bounds().prefix(Tuple.of(folder, "img")),
            List.of("img"),
            files.bounds().from(Tuple.of(folder, "im")).to(Tuple.of(folder, "img\0")),
            List.of("im", "img"));

    try (BlockingView<Tuple, String> view = files.view()) {
      expected.forEach((bounds, names) ->
          assertThat(
                  List.of(
                      values(files.scan(bounds.range())),
                      values(view.scan(bounds.range())),
                      files.atomically(tx -> values(tx.scan(bounds.range())))))
              .containsOnly(names));
    }
    assertThat(files.deleteRange(images.range())).isEqualTo(3);
  }

  @Test
  default void typedBoundsThatWouldSelectOtherKeysAreRefused() {
    BlockingStore<String, String> db = store().blocking();
    Bounds<Tuple> tuples = db.typed("", Codec.TUPLE, Codec.TEXT).bounds();

    Stream.of(Tuple.of(), Tuple.of("a", 1), Tuple.of(Tuple.tag("a")))
        .forEach(start -> assertRefused(() -> tuples.textPrefix(start), "last part is text"));
    assertRefused(() -> db.typed("", Codec.LONG, Codec.TEXT).bounds().from(9L), "sort as text");
    assertThat(db.bounds().textPrefix("a").range()).isEqualTo(Range.prefix("a"));
  }

  @Test
  default void aCursorContinuesAPageInAnotherStoreAndInAView() {
    BlockingStore<String, String> db = letters("paged/");
    Range range = Range.prefix("{d}/").reverse();

    Page<String, String> first = db.page(range, 2);
    String cursor = first.next().orElseThrow();
    db.delete("{d}/d");
    BlockingStore<String, String> other =
        store().blocking().typed("paged/", Codec.TEXT, Codec.TEXT);
    Page<String, String> second = other.page(range, 1, cursor);

    assertThat(values(first.rows().stream())).containsExactly("e", "d");
    assertThat(second.rows()).map(Row::key).containsExactly("{d}/c");
    try (BlockingView<String, String> view = other.view()) {
      db.delete("{d}/a");
      Page<String, String> last = view.page(range, 5, second.next().orElseThrow());
      assertThat(values(last.rows().stream())).containsExactly("b", "a");
      assertThat(last.next()).isEmpty();
      assertThat(view.page(range, 2).next()).isEqualTo(second.next());
    }
    // Users keep cursors in links, so later releases must read this one.
    assertThat(cursor).isEqualTo("AYWNsJNk");
  }

  @Test
  default void aDamagedOrForeignCursorIsRefused() {
    BlockingStore<String, String> db = letters("cursor/");
    Range range = Range.prefix("{d}/");
    String cursor = db.page(range, 2).next().orElseThrow();
    String reason = "the cursor is damaged, or belongs to another range";

    for (int at = 0; at < cursor.length(); at++) {
      String cut = cursor.substring(0, at);
      String changed = cut + (cursor.charAt(at) == 'A' ? 'B' : 'A') + cursor.substring(at + 1);
      Stream.of(cut, changed, cursor + "A", cut + "é%")
          .forEach(damaged -> assertRefused(() -> db.page(range, 2, damaged), reason));
    }
    Stream.of(range.reverse(), range.from("{d}/a"), range.to("{d}/e"), Range.all())
        .forEach(foreign -> assertRefused(() -> db.page(foreign, 2, cursor), reason));
    assertRefused(() -> letters("cursor2/").page(range, 2, cursor), reason);
    assertRefused(() -> db.page(range.first(2), 2), "first()");
    assertRefused(() -> db.page(range, 0), "1 to 10000");
  }

  @Test
  default void aTupleWithAPlainTagSharesTheLeaseOfATextKey() {
    BlockingStore<String, String> db = store().blocking();
    BlockingStore<Tuple, String> parts = db.typed("parts/", Codec.TUPLE, Codec.TEXT);
    Lease lease = db.grantLease("{acme}/upload", StoreContract.HOUR);
    Tuple plain = Tuple.of(Tuple.plainTag("acme"), "part", 1);

    parts.put(plain, "", PutOptions.lease(lease));

    assertThat(parts.scan(Range.all()).map(Row::key)).containsExactly(plain);
    assertRefused(
        () -> parts.put(Tuple.of(Tuple.tag("acme"), 1), "", PutOptions.lease(lease)),
        "the key has {0161636d650000} (Tuple.tag(\"acme\")) and the lease has {acme}; Tuple.tag encodes its value");
    assertRefused(() -> db.put("untagged", "", PutOptions.lease(lease)), "the key has none and");
    db.revoke(lease);
    assertThat(parts.exists(plain)).isFalse();
  }

  private BlockingStore<String, String> letters(String prefix) {
    BlockingStore<String, String> db = store().blocking().typed(prefix, Codec.TEXT, Codec.TEXT);
    Stream.of("a", "b", "c", "d", "e").forEach(letter -> db.put("{d}/" + letter, letter));
    return db;
  }

  private static <K> List<String> values(Stream<Row<K, String>> rows) {
    return rows.map(Row::value).toList();
  }

  private static void assertRefused(ThrowingCallable call, String words) {
    assertThatThrownBy(call)
        .hasMessageContaining(words)
        .isInstanceOfSatisfying(
            FlotillaException.class,
            failure ->
                assertThat(failure.code()).isEqualTo(FlotillaException.Code.INVALID_ARGUMENT));
  }
}
