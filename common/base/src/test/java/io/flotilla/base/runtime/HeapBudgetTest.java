package io.flotilla.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class HeapBudgetTest {
  private static final long MIB = 1 << 20;

  @Test
  void allBudgetsTogetherFitTheMemory() {
    for (long bytes = HeapBudget.FITTING_BYTES_MIN; bytes < 1L << 38; bytes += bytes / 100) {
      long memory = bytes;
      assertThat(Stream.of(HeapBudget.values()).mapToLong(each -> each.of(memory)).sum())
          .isLessThanOrEqualTo(memory);
    }
  }

  @Test
  void noBudgetShrinksWithMoreMemory() {
    for (HeapBudget budget : HeapBudget.values()) {
      for (long bytes = 16 * MIB; bytes < 512 * MIB; bytes += MIB) {
        assertThat(budget.of(bytes + MIB)).isGreaterThanOrEqualTo(budget.of(bytes));
      }
    }
  }

  @Test
  void theRowsTellTheSizesOfTheOtherBudgets() {
    for (long mib : new long[] {16, 150, 192, 256, 1_024}) {
      assertThat(HeapBudget.READS.besideRows(HeapBudget.ROWS.of(mib * MIB)))
          .isEqualTo(HeapBudget.READS.of(mib * MIB));
    }
  }

  @Test
  void aLargeArrayTakesWholeRegions() {
    assertThat(HeapBudget.footprint(500_000)).isEqualTo(500_000);
    assertThat(HeapBudget.footprint(MIB / 2)).isEqualTo(MIB);
    assertThat(HeapBudget.footprint(1_000_000)).isEqualTo(MIB);
    assertThat(HeapBudget.footprint(MIB)).isEqualTo(2 * MIB);
  }
}
