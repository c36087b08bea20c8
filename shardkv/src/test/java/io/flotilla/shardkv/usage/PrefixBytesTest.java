package io.flotilla.shardkv.usage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** When the bytes of a shard are read again. */
final class PrefixBytesTest {

  private final PrefixBytes bytes = new PrefixBytes(ByteString.copyFromUtf8("a/"), 2);

  @Test
  void anExactCountIsNeverRepeated() {
    count(0, 1_000, false);
    assertThat(bytes.sum()).isEmpty();
    count(1, 0, false);
    bytes.passEnded();

    bytes.changed(0, -1_000, 0);
    bytes.changed(1, 70, 70);

    assertThat(bytes.sum()).hasValue(70);
    assertThat(bytes.needsCount(0) || bytes.needsCount(1)).isFalse();
  }

  @Test
  void anEstimateIsRepeatedOnlyWhenAQuarterIsGone() {
    count(0, 1_000, true);

    for (int job = 0; job < 1_000; job++) {
      bytes.changed(0, 250, 250);
      bytes.changed(0, -250, 0);
    }
    bytes.changed(0, -250, 0);
    assertThat(bytes.needsCount(0)).isFalse();

    bytes.changed(0, -1, 0);
    assertThat(bytes.needsCount(0)).isTrue();
  }

  @Test
  void aCountThatMetManyWritesIsRepeated() {
    bytes.countBegins(0);
    bytes.changed(0, -200, 0);
    bytes.counted(0, 1_000, false);
    assertThat(bytes.needsCount(0)).isTrue();

    bytes.countBegins(0);
    bytes.changed(0, 0, 100);
    bytes.counted(0, 800, false);
    assertThat(bytes.needsCount(0)).isFalse();
  }

  private void count(int shard, long found, boolean isEstimate) {
    bytes.countBegins(shard);
    bytes.counted(shard, found, isEstimate);
  }
}
