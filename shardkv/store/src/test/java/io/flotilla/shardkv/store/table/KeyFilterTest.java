package io.flotilla.shardkv.store.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import io.flotilla.shardkv.store.row.Namespace;
import io.flotilla.shardkv.store.row.RowKind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Earlier releases write and read the filter with Guava. */
final class KeyFilterTest {
  private static final int KEYS = 20_000;

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 6, 7, 100, 20_001})
  void bytesAndAnswersEqualGuavas(int keys) throws Exception {
    BloomFilter<Long> guava = BloomFilter.create(Funnels.longFunnel(), keys, 0.01);
    FilterBuilder builder = new FilterBuilder(false);
    for (int i = 0; i < keys; i++) {
      builder.add(Ints.toByteArray(i), Integer.BYTES);
      guava.put(KeyFilter.fingerprint(Ints.toByteArray(i)));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    guava.writeTo(bytes);

    assertThat(builder.build(KeyFilter.PLAIN_FALSE_POSITIVES).encode())
        .isEqualTo(bytes.toByteArray());
    KeyFilter filter = KeyFilter.decode(bytes.toByteArray()).orElseThrow();
    for (int i = 0; i < 2 * keys; i++) {
      long fingerprint = KeyFilter.fingerprint(Ints.toByteArray(i));
      assertThat(filter.mayContain(fingerprint)).isEqualTo(guava.mightContain(fingerprint));
    }
  }

  /** Releases up to 0.5.1 also demand that fewer than eight bytes follow the words. */
  @Test
  void earlierReleasesFindEveryKeyInAFilterWithPrefixes() throws Exception {
    byte[] bytes = filterOf(user -> "user/" + user + "/order/1").encode();
    ByteArrayInputStream in = new ByteArrayInputStream(bytes);
    BloomFilter<Long> guava = BloomFilter.readFrom(in, Funnels.longFunnel());

    assertThat(in.available()).isOne();
    assertThat(count(user -> guava.mightContain(fingerprint("user/" + user + "/order/1"))))
        .isEqualTo(KEYS);
  }

  @Test
  void prefixesAddNoErrorsForKeys() {
    KeyFilter filter = filterOf(user -> "user/" + user + "/name");

    assertThat(count(user -> filter.mayContain(fingerprint("user/" + user + "/other"))))
        .isLessThan(KEYS / 400);
    assertThat(count(user -> filter.mayHavePrefix(key("user/" + user + "/")))).isEqualTo(KEYS);
    assertThat(count(user -> filter.mayHavePrefix(key("user/x" + user + "/"))))
        .isLessThan(KEYS / 100);
    assertThat(filter.encode().length * 8 / KEYS).isEqualTo(23);
  }

  @Test
  void keysWithoutOwnPrefixesCostNoMoreBits() {
    assertThat(filterOf(user -> "a/b/c/" + user).encode().length * 8 / KEYS).isEqualTo(12);
  }

  @Test
  void keysOfSeparatorsGetABoundedFilterThatMissesNone() {
    String tail = "/:".repeat(100);
    KeyFilter filter = filterOf(user -> user + tail);

    assertThat(filter.encode().length * 8 / KEYS).isLessThanOrEqualTo(33);
    for (int length = 0; length <= 12; length++) {
      String part = tail.substring(0, length);
      assertThat(count(user -> filter.mayHavePrefix(key(user + part)))).isEqualTo(KEYS);
    }
    assertThat(count(user -> filter.mayHavePrefix(key("x" + user + tail)))).isLessThan(KEYS / 100);
  }

  @Test
  void noPrefixOfARandomKeyIsRuledOut() {
    SplittableRandom random = new SplittableRandom(1);
    List<String> keys = new ArrayList<>();
    while (keys.size() < KEYS) {
      StringBuilder key = new StringBuilder();
      random.ints(12, 0, 6).forEach(at -> key.append("\0./:ab".charAt(at)));
      keys.add(key.toString());
    }
    KeyFilter filter = filterOf(keys::get);

    for (int length = 0; length <= 12; length++) {
      int end = length;
      assertThat(count(at -> filter.mayHavePrefix(key(keys.get(at).substring(0, end)))))
          .isEqualTo(KEYS);
    }
  }

  /** The filter as a reader gets it. */
  private static KeyFilter filterOf(IntFunction<String> keys) {
    FilterBuilder builder = new FilterBuilder(true);
    IntStream.range(0, KEYS)
        .mapToObj(keys)
        .sorted()
        .forEach(key -> builder.add(key(key), key(key).length));
    return KeyFilter.decode(builder.build(KeyFilter.FALSE_POSITIVES).encode()).orElseThrow();
  }

  private static long count(IntPredicate isCounted) {
    return IntStream.range(0, KEYS).filter(isCounted).count();
  }

  private static long fingerprint(String key) {
    return KeyFilter.fingerprint(key(key));
  }

  private static byte[] key(String key) {
    return TableKey.of(new Namespace(1, 1), RowKind.DATA, ByteString.copyFromUtf8(key));
  }
}
