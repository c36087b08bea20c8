package io.flotilla.raft.replica;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.raft.GroupId;
import io.flotilla.raft.ProposeResult;
import io.flotilla.raft.RaftConfig;
import io.flotilla.raft.core.message.Message;
import io.flotilla.raft.host.LabRaft;
import io.flotilla.raft.host.LedgerGroup;
import io.flotilla.raft.host.SimRaftCluster;
import io.flotilla.raft.host.SimRaftNode;
import io.flotilla.sim.Simulation;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bounds on the log that a restart replays, on its disk space, and on its memory. */
final class LogBudgetTest {
  private static final long SECOND = LabRaft.SECOND;
  private static final int VALUE_BYTES = 1_000;
  private static final int CHECKPOINT_BYTES = 40_000;

  private final List<LedgerGroup> ledgers = new ArrayList<>();
  private final Simulation simulation = new Simulation(4);
  private SimRaftCluster cluster;
  private long done;
  private long busy;

  private void begin(int groups) {
    for (int gid = 1; gid <= groups; gid++) {
      ledgers.add(new LedgerGroup(new GroupId(gid, 1)));
    }
    cluster = new SimRaftCluster(simulation, 3, config(), ledgers, 100);
    simulation.runFor(2 * SECOND);
  }

  private static RaftConfig config() {
    RaftConfig base = RaftConfig.FAST;
    return new RaftConfig(
        base.heartbeatNanos(),
        base.electionMinNanos(),
        base.electionMaxNanos(),
        base.maxEntriesPerMessage(),
        base.maxBytesPerMessage(),
        base.maxInflightMessages(),
        base.maxInflightBytes(),
        64 << 10,
        16 << 10,
        CHECKPOINT_BYTES,
        base.maxWaitingReads(),
        base.leases());
  }

  @Test // none of the groups ever has enough for a checkpoint of its own
  void totalLogOfManySmallGroupsIsBounded() {
    begin(40);
    long most = 0;
    for (int round = 0; round < 30; round++) {
      ledgers.forEach(this::propose);
      simulation.runFor(SECOND / 5);
      most = Math.max(most, (long) simulation.meter().gauged("flotilla_raft_log_bytes"));
    }
    assertThat(done).isEqualTo(30 * 40);
    assertThat(most).isBetween(3L * CHECKPOINT_BYTES, 6L * CHECKPOINT_BYTES);
  }

  @Test
  void aSmallMemoryBoundsWhatARestartReplays() {
    begin(10);
    restartWithLogMemory(8_000);
    long most = 0;
    for (int round = 0; round < 20; round++) {
      ledgers.forEach(this::propose);
      simulation.runFor(SECOND / 5);
      most = Math.max(most, (long) simulation.meter().gauged("flotilla_raft_log_bytes"));
    }
    assertThat(done).isEqualTo(20 * 10);
    assertThat(most).isBetween(16_000L, 64_000L);
  }

  @Test // each of them may hold 64 KiB by itself
  void groupsThatCannotCommitShareTheMemoryOfTheirNodeAndLeaveSomeForEach() {
    int memoryBytes = 24_000;
    begin(9);
    restartWithLogMemory(memoryBytes);
    for (SimRaftNode node : cluster.nodes()) {
      node.lose(message -> message instanceof Message.AppendEntries it && !it.entries().isEmpty());
    }
    for (LedgerGroup ledger : ledgers) {
      long before = busy;
      for (int i = 0; i < 40; i++) {
        propose(ledger);
        simulation.runFor(SECOND / 1_000);
      }
      assertThat(busy - before).isLessThan(40);
    }
    long taken = 9 * 40 - busy;
    assertThat(taken * VALUE_BYTES).isLessThan(3 * memoryBytes);

    cluster.nodes().forEach(node -> node.lose(_ -> false));
    simulation.runFor(2 * SECOND);
    assertThat(done).isEqualTo(taken);
    for (int i = 0; i < 10; i++) {
      propose(ledgers.getFirst());
    }
    simulation.runFor(SECOND);
    assertThat(done).as("once the memory is free again").isEqualTo(taken + 10);
  }

  private void restartWithLogMemory(long bytes) {
    for (SimRaftNode node : cluster.nodes()) {
      node.limitLogMemory(bytes);
      node.crash(false);
      node.restart();
    }
    simulation.runFor(2 * SECOND);
  }

  @Test
  @Tag("slow")
  void aDiskThatIsFullOfLogFreesItselfAndRefusesWritesMeanwhile() {
    begin(4);
    cluster.nodes().forEach(this::leaveLittleSpace);
    long end = simulation.now() + 60 * SECOND;
    while (simulation.now() < end) {
      ledgers.forEach(this::propose);
      simulation.runFor(SECOND / 100);
    }
    assertThat(done).isGreaterThan(5_000);
    assertThat(cluster.nodes()).noneMatch(SimRaftNode::isLatched);
    long before = done;
    ledgers.forEach(this::propose);
    simulation.runFor(5 * SECOND);
    ledgers.forEach(this::propose);
    simulation.runFor(5 * SECOND);
    assertThat(done).isGreaterThan(before);
    assertThat(busy).isPositive();
  }

  @Test // the others commit without it, and go on sending
  @Tag("slow")
  void followerWithAFullDiskBoundsItsPendingAppends() {
    begin(8);
    SimRaftNode full = cluster.node(1);
    full.process().disk().capacity(0);
    for (int round = 0; round < 200; round++) {
      for (int i = 0; i < 30; i++) {
        ledgers.forEach(this::propose);
      }
      simulation.runFor(SECOND / 100);
    }
    assertThat(full.isLatched()).isFalse();
    full.process().disk().capacity(1 << 30);
    simulation.runFor(20 * SECOND);
    for (LedgerGroup ledger : ledgers) {
      int leader = cluster.leader(ledger).orElseThrow().id();
      assertThat(cluster.replica(1, ledger).status().applied())
          .isEqualTo(cluster.replica(leader, ledger).status().applied());
    }
  }

  private void leaveLittleSpace(SimRaftNode node) {
    node.process().disk().capacity(node.process().disk().used() + (100 << 10));
  }

  private void propose(LedgerGroup ledger) {
    cluster
        .leader(ledger)
        .ifPresent(leader ->
            cluster
                .replica(leader.id(), ledger)
                .propose(
                    ByteString.copyFrom(new byte[VALUE_BYTES]),
                    result -> {
                      done += result instanceof ProposeResult.Applied ? 1 : 0;
                      busy += result instanceof ProposeResult.Busy ? 1 : 0;
                    }));
  }
}
