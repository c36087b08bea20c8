package io.flotilla.deploy.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.service.call.SlowOperation;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class SlowLogTest {
  @Test
  void aTraceIdEndsTheLineAndCannotForgeAnother() {
    assertThat(line("")).endsWith("apply_ms=0.0");
    assertThat(line("4bf92f35")).endsWith("apply_ms=0.0 trace=4bf92f35");
    assertThat(line("a\nop=b c")).endsWith(" trace=a_op_b_c");
    assertThat(line("x".repeat(1000))).endsWith(" trace=" + "x".repeat(64));
  }

  private static String line(String traceId) {
    StringBuilder file = new StringBuilder();
    new SlowLog(() -> Instant.EPOCH, file::append)
        .accept(
            new SlowOperation("put", 1, 2, 3, "ok", new SlowOperation.Stages(1, 2, 3, 4), traceId));
    return file.toString();
  }
}
