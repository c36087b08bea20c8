package io.flotilla.shardkv.store;

/** The file store on a fault-free disk. */
final class SortedFileStoreTest extends KvStoreContract {
  @Override
  KvStore open(String name) throws Exception {
    return SortedFileStore.open(world.seams(StoreSizes.DEFAULT), "groups/" + name);
  }
}
