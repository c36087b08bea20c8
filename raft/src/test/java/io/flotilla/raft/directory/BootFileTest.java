package io.flotilla.raft.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.sim.SimCrash;
import io.flotilla.sim.SimNode;
import io.flotilla.sim.Simulation;
import org.junit.jupiter.api.Test;

/** The number of a start is larger than every one that was ever used before. */
class BootFileTest {
  private final Simulation simulation = new Simulation(3);
  private final SimNode node = simulation.node("node1");

  @Test
  void everyStartHasALargerNumber() throws DiskException {
    for (long start = 1; start <= 5; start++) {
      assertThat(new BootFile(node.disk()).next(0)).isEqualTo(start);
    }
  }

  @Test
  void powerLossNeverLowersTheNumber() throws DiskException {
    long used = 0;
    for (int call = 1; call <= 40; call++) {
      node.disk().crashBefore(call % 8 + 1, true);
      try {
        used = next(used);
        node.crash(true);
      } catch (SimCrash powerLoss) {
        // Whatever number was being written had not been used.
        assertThat(node.isAlive()).isFalse();
      }
      node.restart(() -> {});
    }
    assertThat(used).isGreaterThan(10);
  }

  @Test
  void leasePromiseOfTheLastRunIsStored() throws DiskException {
    BootFile file = new BootFile(node.disk());
    assertThat(file.promisedNanos()).isZero();
    for (long promise : new long[] {400, 400, 0, 150, 0}) {
      file.next(promise);
      assertThat(file.promisedNanos()).isEqualTo(promise);
    }
    assertThat(file.next(0)).isEqualTo(6);
  }

  @Test
  void nextNumberIsWrittenOnAFullDisk() throws DiskException {
    long first = new BootFile(node.disk()).next(0);
    node.disk().capacity(node.disk().used());
    assertThat(new BootFile(node.disk()).next(0)).isGreaterThan(first);
  }

  @Test
  void flippedBitNeverLowersTheNumber() throws DiskException {
    long used = 0;
    for (long bit = 0; bit < 2 * 4_096 * 8; bit += bit % 32_768 < 16 * 8 ? 1 : 997) {
      used = next(used);
      node.disk().flipBit(BootFile.NAME, bit);
      used = next(used);
      used = next(used);
    }
  }

  private long next(long used) throws DiskException {
    long number = new BootFile(node.disk()).next(0);
    assertThat(number).isGreaterThan(used);
    return number;
  }
}
