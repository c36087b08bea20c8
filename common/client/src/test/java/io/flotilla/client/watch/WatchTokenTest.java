package io.flotilla.client.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.flotilla.base.shard.KeySlot;
import io.flotilla.client.FlotillaException;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class WatchTokenTest {
  /** Linux's limit on one argument. */
  private static final int ARGUMENT_BYTES_MAX = 128 << 10;

  @Test
  void positionsSurviveTheText() {
    long[] positions = {0, 0, 0, 7, (3L << 40) + 1, 3L << 40, 3L << 40, 5, Long.MAX_VALUE};
    String text = WatchToken.of("c", 4, positions).toString();
    assertThat(WatchToken.parse(text + "\r\n").positions("c", 4, positions.length))
        .isEqualTo(positions);
  }

  @Test
  void theMostShardsWithBillionsOfChangesEachFitOneArgument() {
    long[] busy =
        new SplittableRandom(1)
            .longs(KeySlot.SLOTS, 1L << 40, (1L << 40) + 8_000_000_000L)
            .toArray();
    assertThat(WatchToken.of("c", 0, busy).toString().length()).isLessThan(ARGUMENT_BYTES_MAX);
    assertThat(WatchToken.of("c", 0, new long[KeySlot.SLOTS]).toString()).hasSizeLessThan(30);
  }

  @Test
  void aCutOrChangedTextIsRefused() {
    String text = WatchToken.of("c", 0, 1, 300, 300, 70_000).toString();
    for (int i = 0; i < text.length(); i++) {
      String cut = text.substring(0, i);
      String changed = cut + (text.charAt(i) == 'A' ? 'w' : 'A') + text.substring(i + 1);
      assertThatThrownBy(() -> WatchToken.parse(cut)).isInstanceOf(FlotillaException.class);
      assertThatThrownBy(() -> WatchToken.parse(changed)).isInstanceOf(FlotillaException.class);
    }
  }

  @Test
  void erasSurviveTheTextAndCostAboutAByteForEachShard() {
    long[] positions = new long[KeySlot.SLOTS];
    int[] eras = new int[KeySlot.SLOTS];
    Arrays.setAll(positions, shard -> 60_000_000 + shard);
    Arrays.setAll(eras, shard -> shard % 100 * 1_234_567);
    String text = WatchToken.of("c", 0, positions, eras).toString();

    assertThat(WatchToken.parse(text).eras(0, eras.length)).isEqualTo(eras);
    assertThat(text.length()).isLessThan(ARGUMENT_BYTES_MAX);
  }
}
