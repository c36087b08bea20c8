package io.flotilla.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.protobuf.ByteString;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.blocking.BlockingStore;
import io.flotilla.client.blocking.Codec;
import io.flotilla.client.blocking.Index;
import io.flotilla.client.blocking.Row;
import io.flotilla.client.blocking.Table;
import io.flotilla.client.blocking.Tuple;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A table of items on the fake. An item is a name and a price. */
abstract class TableScene {
  static final Duration HOUR = Duration.ofHours(1);
  static final Index<Tuple> BY_NAME = Index.unique("name", item -> Tuple.of(item.text(0)));
  static final Index<Tuple> BY_PRICE = Index.of("price", item -> Tuple.of(item.number(1)));

  final FakeFlotilla fake = new FakeFlotilla(Instant.EPOCH);
  final TappedStore tapped = new TappedStore(fake);
  final BlockingStore<String, String> store = tapped.blocking();
  final Table<String, Tuple> items = open(List.of(BY_NAME, BY_PRICE));

  /** The same table for another process. */
  final Table<String, Tuple> others =
      fake.blocking().table("item/", Codec.TEXT, Codec.TUPLE, List.of(BY_NAME, BY_PRICE));

  final Table<String, Tuple> open(List<Index<Tuple>> indexes) {
    return store.table("item/", Codec.TEXT, Codec.TUPLE, indexes);
  }

  /** Rows with the keys 1000, 1001 and so on. */
  static Map<String, Tuple> rows(int count, IntFunction<Tuple> item) {
    Map<String, Tuple> rows = new LinkedHashMap<>();
    for (int i = 0; i < count; i++) {
      rows.put("" + (1_000 + i), item.apply(i));
    }
    return rows;
  }

  static Map<String, Tuple> rows(int count) {
    return rows(count, i -> Tuple.of("n" + i, i));
  }

  final Map<ByteString, Long> versions(String prefix) {
    return fake.blocking()
        .typed("", Codec.BYTE_STRING, Codec.BYTES)
        .scan(Range.prefix(prefix))
        .collect(Collectors.toMap(Row::key, Row::version));
  }

  static List<String> keys(Stream<Row<String, Tuple>> rows) {
    return rows.map(Row::key).toList();
  }

  static FlotillaException failure(Code code, Runnable call) {
    FlotillaException failure = catchThrowableOfType(FlotillaException.class, call::run);
    assertThat(failure)
        .isNotNull()
        .extracting(FlotillaException::code)
        .as("%s", failure)
        .isEqualTo(code);
    return failure;
  }
}
