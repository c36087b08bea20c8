package io.flotilla.bench.simulation.shardkv.service;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.bench.simulation.seed.Scene;
import io.flotilla.sim.Simulation;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Scans of large values are paced only while their node serves other operations. */
final class ScanShareTest {
  private static final long MILLI = 1_000_000L;
  private static final ByteString KEY = ByteString.copyFromUtf8("large");

  private final Scene scene = new Scene(new Simulation(1), 3);

  @Test
  void scansYieldToOtherOperations() {
    scene.begin();
    scene.await(scene.operator().put(KEY, ByteString.copyFrom(new byte[256 << 10])));
    scene.pass(100 * MILLI); // That put counts as another operation for a moment.

    assertThat(scanEightMebibytes()).isLessThan(50 * MILLI);
    keepWriting();
    scene.pass(20 * MILLI);
    assertThat(scanEightMebibytes()).isBetween(200 * MILLI, 300 * MILLI);
  }

  private long scanEightMebibytes() {
    long start = scene.simulation().now();
    Stream.generate(() -> scene.operator().scan(KEY, 1, Optional.empty()))
        .limit(32)
        .toList()
        .forEach(scene::await);
    return scene.simulation().now() - start;
  }

  private void keepWriting() {
    var unused = scene.operator().put(ByteString.copyFromUtf8("small"), KEY);
    scene.simulation().at(10 * MILLI, "write", this::keepWriting);
  }
}
