package io.flotilla.client.blocking;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.flotilla.client.FlotillaException;
import io.flotilla.client.FlotillaException.Code;
import io.flotilla.client.Range;
import io.flotilla.client.feed.FeedSpec;
import io.flotilla.client.watch.WatchSpec;
import io.flotilla.v1.ScanRequest;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;

/** How the keys and values of a typed store become rows. */
record KeyspaceLayout<K, V>(ByteString prefix, Codec<K> keys, Codec<V> values) {
  ByteString key(K key) {
    return prefix.concat(encode(keys, key, "key"));
  }

  ByteString value(V value) {
    return encode(values, value, "value");
  }

  K keyOf(ByteString key) {
    return decode(keys, key.substring(prefix.size()), "the key ", key);
  }

  V valueOf(ByteString key, ByteString value) {
    return decode(values, value, "the value of ", key);
  }

  /** Reads the rows of {@code wanted} with {@code read}, and decodes those that it finds. */
  <R> Map<K, V> getAll(
      Collection<K> wanted,
      Function<Collection<ByteString>, Map<ByteString, R>> read,
      BiFunction<R, ByteString, ByteString> bytes) {
    Map<ByteString, K> asked = new LinkedHashMap<>();
    wanted.forEach(key -> asked.put(key(key), key));
    Map<K, V> found = new LinkedHashMap<>();
    read.apply(asked.keySet())
        .forEach((row, value) -> found.put(asked.get(row), valueOf(row, bytes.apply(value, row))));
    return found;
  }

  /** Moves a range below the prefix. */
  Range range(Range range) {
    ScanRequest given = range.request();
    return new Range(
        given.toBuilder()
            .setPrefix(prefix.concat(given.getPrefix()))
            .setFrom(bound(given.getFrom()))
            .setTo(bound(given.getTo()))
            .setAfter(bound(given.getAfter()))
            .build());
  }

  WatchSpec spec(WatchSpec spec) {
    return new WatchSpec(
        prefix.concat(spec.key()),
        spec.isPrefix(),
        spec.version(),
        spec.token(),
        spec.hasPrevious());
  }

  FeedSpec spec(FeedSpec spec) {
    return new FeedSpec(
        prefix.concat(spec.prefix()), spec.start(), spec.interval(), spec.hasPrevious());
  }

  private ByteString bound(ByteString key) {
    return key.isEmpty() ? key : prefix.concat(key);
  }

  private static <T> ByteString encode(Codec<T> codec, T value, String what) {
    try {
      return Objects.requireNonNull(codec.encode(Objects.requireNonNull(value, "it is null")));
    } catch (Exception failure) {
      throw new FlotillaException(
          Code.INVALID_ARGUMENT,
          "the codec cannot write the " + what + "; nothing was changed: " + failure,
          failure);
    }
  }

  private static <T> T decode(Codec<T> codec, ByteString bytes, String what, ByteString key) {
    try {
      return Objects.requireNonNull(codec.decode(bytes), "the codec returned null");
    } catch (Exception failure) {
      throw new FlotillaException(
          Code.UNREADABLE,
          "the codec cannot read " + what + TextFormat.escapeBytes(key) + ": " + failure,
          failure);
    }
  }
}
