package io.flotilla.raft.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.base.runtime.DiskException;
import io.flotilla.internal.v1.HistoryRecord;
import io.flotilla.raft.transport.Stamp;
import io.flotilla.sim.SimNode;
import io.flotilla.sim.Simulation;
import org.junit.jupiter.api.Test;

/** What a history keeps through crashes, and how large it gets. */
final class DirectoryHistoryFileTest {
  private final DirectoryHistory history = new DirectoryHistory(HistoryRecord.getDefaultInstance());

  @Test
  void aKillKeepsTheLastWriteAndAPowerLossAtLeastTheLastSync() throws DiskException {
    SimNode node = new Simulation(1).node("node1");
    long start = 0;
    for (int round = 0; round < 100; round++) {
      DirectoryHistoryFile file = DirectoryHistoryFile.read(node.disk());
      for (int write = 0; write < 3; write++) {
        history.started(new Stamp(++start, start, start));
        file.write(history.toRecord(), write == 0);
      }
      boolean losesPower = round % 3 > 0;
      node.crash(losesPower);
      node.restart(() -> {});

      assertThat(DirectoryHistoryFile.read(node.disk()).lastStart())
          .isBetween(losesPower ? start - 2 : start, start);
    }
  }

  @Test
  void theLargestHistoryFitsAndKeepsTheNewestPeers() throws DiskException {
    SimNode node = new Simulation(1).node("node1");
    Stamp largest = new Stamp(Long.MAX_VALUE, 0xffff_ffffL, Long.MAX_VALUE);
    for (int store = 1; store <= 1_000; store++) {
      history.started(largest);
      history.remember(store, largest);
    }
    history.rolledBack("x".repeat(200));

    DirectoryHistoryFile.read(node.disk()).write(history.toRecord(), true);

    DirectoryHistory read = new DirectoryHistory(DirectoryHistoryFile.read(node.disk()).found());
    assertThat(read.ofPeer(1_000)).isEqualTo(largest);
    assertThat(read.ofPeer(1)).isEqualTo(Stamp.NONE);
  }
}
