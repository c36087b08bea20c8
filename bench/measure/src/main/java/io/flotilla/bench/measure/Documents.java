package io.flotilla.bench.measure;

import com.google.protobuf.ByteString;
import io.flotilla.bench.load.KeyNames;
import io.flotilla.bench.load.Target;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** Numbered orders in JSON, under keys in random order. A key and its order have about 1 KB. */
final class Documents {
  static final int BYTES = 1_000;

  private static final int ITEMS_END = 922;
  private static final List<String> WORDS =
      IntStream.range(0, 2_000).mapToObj(Documents::word).toList();

  private Documents() {}

  static ByteString key(long number) {
    return ByteString.copyFromUtf8(
        "order/" + Long.toHexString(new SplittableRandom(number).nextLong()));
  }

  static CompletableFuture<?> put(Target store, long number) {
    return store.put(key(number), value(number));
  }

  /** A client whose get reads the document with its key's number, and fails if that is missing. */
  static Target byNumber(Target store) {
    return new Target() {
      @Override
      public CompletableFuture<Optional<ByteString>> get(ByteString key) {
        return store.get(key(numberOf(key))).thenApply(value -> Optional.of(value.orElseThrow()));
      }

      @Override
      public CompletableFuture<Void> put(ByteString key, ByteString value) {
        return store.put(key(numberOf(key)), value);
      }
    };
  }

  private static long numberOf(ByteString key) {
    return Long.parseLong(key.substring(KeyNames.PREFIX.length()).toStringUtf8());
  }

  private static ByteString value(long number) {
    SplittableRandom random = new SplittableRandom(~number);
    StringBuilder json = new StringBuilder(2 * BYTES);
    json.append("{\"id\":").append(number).append(",\"status\":\"shipped\",\"items\":[");
    while (json.length() < ITEMS_END) {
      json.append("{\"sku\":\"SKU-").append(random.nextInt(100_000));
      json.append("\",\"name\":\"").append(WORDS.get(random.nextInt(WORDS.size())));
      json.append(' ').append(WORDS.get(random.nextInt(200)));
      json.append("\",\"quantity\":").append(1 + random.nextInt(5));
      json.append(",\"price_cents\":").append(random.nextInt(20_000));
      json.append(",\"currency\":\"EUR\"},");
    }
    return ByteString.copyFromUtf8(json.append("{}]}").toString());
  }

  private static String word(int number) {
    SplittableRandom random = new SplittableRandom(number);
    StringBuilder word = new StringBuilder();
    random.ints(random.nextInt(3, 10), 'a', 'z' + 1).forEach(word::appendCodePoint);
    return word.toString();
  }
}
