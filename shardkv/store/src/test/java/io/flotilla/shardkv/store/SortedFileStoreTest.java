package io.flotilla.shardkv.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.flotilla.shardkv.store.resources.StoreSizes;
import org.junit.jupiter.api.Test;

/** The file store on a fault-free disk. */
final class SortedFileStoreTest extends KvStoreContract {
  @Override
  KvStore open(String name) throws Exception {
    return SortedFileStore.open(world.seams(StoreSizes.DEFAULT), "groups/" + name);
  }

  @Test
  void aCheckpointThatWaitsDuringARestoreIsNotWritten() throws Exception {
    KvStore leader = open("leader");
    world.checkpoint(leader, 9, "restored");
    KvStore follower = open("follower");
    StoreWorld.begin(follower, 1, "running");
    StoreWorld.Answer waiting = StoreWorld.begin(follower, 2, "waiting");

    assertThat(StoreWorld.send(leader, follower, 50_000)).isTrue();
    follower.restored();
    world.settle();

    assertThat(waiting.failure).isPresent();
    assertThat(follower.pin().header()).isEqualTo(StoreWorld.header(9));
  }
}
