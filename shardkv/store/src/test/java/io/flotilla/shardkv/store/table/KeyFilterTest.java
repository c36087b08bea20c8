package io.flotilla.shardkv.store.table;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.hash.BloomFilter;
import com.google.common.hash.Funnels;
import com.google.common.primitives.Ints;
import java.io.ByteArrayOutputStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Earlier releases write and read the filter with Guava. */
final class KeyFilterTest {

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 6, 7, 100, 20_001})
  void bytesAndAnswersEqualGuavas(int keys) throws Exception {
    BloomFilter<Long> guava =
        BloomFilter.create(Funnels.longFunnel(), keys, KeyFilter.FALSE_POSITIVES);
    FilterBuilder builder = new FilterBuilder();
    for (int i = 0; i < keys; i++) {
      builder.add(Ints.toByteArray(i), Integer.BYTES);
      guava.put(KeyFilter.fingerprint(Ints.toByteArray(i)));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    guava.writeTo(bytes);

    assertThat(builder.build().encode()).isEqualTo(bytes.toByteArray());
    KeyFilter filter = KeyFilter.decode(bytes.toByteArray()).orElseThrow();
    for (int i = 0; i < 2 * keys; i++) {
      long fingerprint = KeyFilter.fingerprint(Ints.toByteArray(i));
      assertThat(filter.mayContain(fingerprint)).isEqualTo(guava.mightContain(fingerprint));
    }
  }
}
