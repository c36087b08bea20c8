package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.flotilla.base.runtime.Disk;
import io.flotilla.base.runtime.EventLoop;
import io.flotilla.base.runtime.FileDisk;
import io.flotilla.deploy.cli.CommandResult;
import io.flotilla.deploy.playground.SingleNode;
import io.flotilla.raft.StateMachine.CheckpointDone;
import io.flotilla.shardkv.store.resources.StoreSeams;
import io.flotilla.shardkv.store.resources.StoreSizes;
import io.flotilla.shardkv.store.row.DirectoryEntries;
import io.flotilla.shardkv.store.row.RowKind;
import io.flotilla.sim.Simulation;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an operator sees of a directory of keys that lacks a key. */
@Tag("process")
final class WrongDirectoryTest {
  private static final String KEY = "hidden";

  @TempDir Path temp;

  @Test
  void verifyFailsOnceAndScansFindTheKeyAgain() throws Exception {
    try (SingleNode node = new SingleNode(temp)) {
      node.run("put", KEY, "value").succeeded();
      node.awaitDirectoriesOfKeys();
      // An export writes checkpoints.
      node.run("export").succeeded();
    }
    removeEntry("groups/1.1/store");
    removeEntry("groups/2.1/store");

    try (SingleNode node = new SingleNode(temp)) {
      node.awaitDirectoriesOfKeys();
      assertThat(node.run("scan").out()).doesNotContain(KEY);

      CommandResult verified = node.run("ctl", "verify");
      assertThat(verified.exit()).isOne();
      assertThat(verified.err()).containsPattern("key directory of group . on node 1 lacked a key");
      assertThat(node.run("scan").out()).contains(KEY);

      node.awaitDirectoriesOfKeys();
      node.run("ctl", "verify").succeeded();
      assertThat(node.run("scan").out()).contains(KEY);
    }
  }

  /** No call can cause this fault, which stands for a bug. */
  private void removeEntry(String path) throws Exception {
    Simulation simulation = new Simulation(1);
    EventLoop loop = simulation.node("editor").loop("all");
    Disk disk = FileDisk.open(temp.resolve("node1"));
    KvStore store =
        SortedFileStore.open(
            new StoreSeams(disk, loop, loop, loop, StoreSizes.DEFAULT, simulation.meter()), path);
    store.remove(DirectoryEntries.NAMESPACE, RowKind.DATA, ByteString.copyFromUtf8(KEY));
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    store.checkpoint(
        store.recovered(),
        store.recoveredMeta(),
        CheckpointDone.of(() -> written.complete(true), written::completeExceptionally));
    simulation.runFor(1_000_000_000);
    assertThat(written).isCompleted();
    store.close();
    simulation.runFor(1_000_000_000);
  }
}
