package io.flotilla.shardkv.store.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class PagePoolTest {
  @Test
  void pagesAreUsedAgainButOnlyWithinTheMemory() {
    TableMemory memory = new TableMemory(100_000);
    byte[] page = memory.takePage(65_536);
    Arrays.fill(page, (byte) 1);
    memory.freePage(page);
    assertThat(memory.takePage(32_768)).isNotSameAs(page);
    assertThat(memory.takePage(65_536)).isSameAs(page).containsOnly(0);
    memory.changed(100_000, 0);
    memory.freePage(page);
    assertThat(memory.takePage(65_536)).isNotSameAs(page);
  }
}
