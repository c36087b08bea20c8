package io.flotilla.sim.base.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.runtime.SealedFile;
import io.flotilla.sim.SimNode;
import io.flotilla.sim.Simulation;
import org.junit.jupiter.api.Test;

/** A sealed file reads back exactly as written, or not at all. */
class SealedFileTest {
  private static final byte[] MESSAGE = "three nodes hold this group".getBytes();

  private final SimNode node = new Simulation(1).node("node1");
  private final SealedFile file = new SealedFile(node.disk(), "", "members");

  @Test
  void everyFlippedBitIsDetected() throws DiskException {
    assertThat(file.read()).isEmpty();
    file.write(MESSAGE);
    for (long bit = 0; bit < node.disk().length("members") * 8; bit++) {
      node.disk().flipBit("members", bit);
      assertThat(file.read()).isEmpty();
      assertThat(file.exists()).isTrue();
      node.disk().flipBit("members", bit);
    }
    assertThat(file.read()).contains(MESSAGE);
  }
}
