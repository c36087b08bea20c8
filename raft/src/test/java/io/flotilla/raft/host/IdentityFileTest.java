package io.flotilla.raft.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.base.shard.NodeAddress;
import io.flotilla.sim.SimNode;
import io.flotilla.sim.Simulation;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** An identity file is read back unchanged or refused in one line. */
class IdentityFileTest {
  private final SimNode node = new Simulation(1).node("node1");
  private final IdentityFile file = new IdentityFile(node.disk());

  @Test
  void noFlippedBitMakesAnotherIdentity() throws DiskException {
    NodeAddress first = new NodeAddress(1, 77, "one:7100", "one:7300");
    Identity written = new Identity(1, 77, "flotilla", List.of(first), 256, 3, 0, 0);
    file.write(written);
    int refused = 0;
    for (long bit = 0; bit < node.disk().length(IdentityFile.NAME) * 8; bit++) {
      node.disk().flipBit(IdentityFile.NAME, bit);
      try {
        assertThat(file.read()).as("bit %d", bit).isEqualTo(Optional.of(written));
      } catch (StartFailure refusal) {
        assertThat(refusal.getMessage()).startsWith(IdentityFile.NAME);
        refused++;
      }
      node.disk().flipBit(IdentityFile.NAME, bit);
    }
    assertThat(refused).isGreaterThan(1_000);
  }
}
