package io.flotilla.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.DiskException;
import io.flotilla.raft.ApplyBatch;
import io.flotilla.raft.LogPosition;
import io.flotilla.raft.Membership;
import io.flotilla.raft.SnapshotHeader;
import io.flotilla.sim.SimNode;
import io.flotilla.sim.Simulation;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Recovery from a corrupt blob checkpoint. */
class BlobStateMachineTest {
  private static final String DIRECTORY = "groups/0.0";
  private static final LogPosition PROMISED = new LogPosition(4, 20);

  private final Simulation simulation = new Simulation(1);
  private final SimNode node = simulation.node("node");
  private final SnapshotLoops loops = new SnapshotLoops(node.loop("main"), node.loop("files"));

  @Test
  void damagedCheckpointIsKeptAndMarkedLostUntilReplaced() throws DiskException {
    SnapshotHeader header =
        new SnapshotHeader(new LogPosition(3, 17), Membership.of(List.of(1, 2, 3)));
    BlobCheckpoints files = new BlobCheckpoints(node.disk(), DIRECTORY);
    files.read();
    files.write(
        BlobCheckpoints.encode(new BlobCheckpoints.Blob(header, ByteString.copyFromUtf8("state"))));
    assertThat(open(PROMISED).recovered()).isEqualTo(header);
    assertThat(open(PROMISED).lost()).isEmpty();

    node.disk().flipBit(files.file().orElseThrow(), 100);
    assertThat(open(PROMISED).recovered()).isEqualTo(SnapshotHeader.NONE);
    BlobStateMachine<Void> again = open(LogPosition.ZERO);
    assertThat(again.lost()).contains(PROMISED);

    node.disk().flipBit(files.file().orElseThrow(), 100);
    assertThat(open(PROMISED).recovered()).as("the file has stayed").isEqualTo(header);

    again.regained();
    simulation.runFor(1_000_000_000);
    assertThat(open(PROMISED).lost()).isEmpty();
  }

  @Test
  void checkpointOfALaterVersionIsRefusedAndLeftAlone() throws DiskException {
    BlobCheckpoints files = new BlobCheckpoints(node.disk(), DIRECTORY);
    files.create();
    files.write(ByteString.copyFromUtf8("FLB3, and whatever that version holds"));
    long before = node.disk().digest();

    assertThatThrownBy(() -> open(PROMISED)).hasMessageContaining("this release does not read");
    assertThat(node.disk().digest()).isEqualTo(before);
  }

  private BlobStateMachine<Void> open(LogPosition promised) throws DiskException {
    return BlobStateMachine.open(new Nothing(), node.disk(), DIRECTORY, promised, loops);
  }

  private static final class Nothing implements BlobStateMachine.State<Void> {
    @Override
    public void apply(ApplyBatch<Void> batch) {}

    @Override
    public ByteString encode() {
      return ByteString.EMPTY;
    }

    @Override
    public void decode(ByteString bytes) {}
  }
}
