package io.flotilla.shardkv.group;

import io.flotilla.shardkv.rules.ShardRows;
import io.flotilla.shardkv.store.KvStore;

/** Gives tests of other packages the rows that a state machine uses. */
public final class TestRows {
  private TestRows() {}

  public static ShardRows in(KvStore store) {
    return new StoreRows(store);
  }
}
