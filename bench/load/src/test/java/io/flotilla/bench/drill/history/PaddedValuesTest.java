package io.flotilla.bench.drill.history;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PaddedValuesTest {
  private static final int SIZE = 1 << 20;

  private final PaddedValues values = new PaddedValues(SIZE);
  private final ByteString stored = values.stored("c1.7");

  @Test
  void largeValueHasAShortNameInTheHistory() {
    assertThat(stored.size()).isEqualTo(SIZE);
    assertThat(values.recorded(ByteString.copyFrom(stored.toByteArray())))
        .isEqualTo("c1.7~1048576");
  }

  @Test
  void damagedValueIsOneThatNobodyHasWritten() {
    byte[] flipped = stored.toByteArray();
    flipped[SIZE / 2] ^= 1;
    Stream<ByteString> damaged =
        Stream.of(
            ByteString.copyFrom(flipped),
            stored.substring(0, SIZE - 1),
            stored.substring(0, "c1.7".length()),
            stored.substring(0, 4_096).concat(values.stored("c1.8").substring(4_096)),
            ByteString.copyFromUtf8(values.recorded(stored)),
            ByteString.copyFrom(new byte[SIZE]));

    assertThat(damaged.map(values::recorded))
        .doesNotContain(values.recorded(stored))
        .allMatch(text -> text.length() < 100);
  }

  @Test
  void appendsAndNamesThatDoNotFitStayAsTheyAre() {
    assertThat(values.recorded(ByteString.copyFromUtf8("[c1.1][c2.1]"))).isEqualTo("[c1.1][c2.1]");
    PaddedValues tiny = new PaddedValues(1);
    assertThat(tiny.recorded(tiny.stored("c1.7"))).isEqualTo("c1.7");
  }
}
