package io.flotilla.shardkv.redis;

import java.util.BitSet;
import java.util.function.Consumer;

/** What the commands without keys need to know on the cluster face. Owned by the loop. */
public interface Masters {
  /** Whether this node is now the shard's master. Other nodes may have their home slots in it. */
  boolean hasShard(int shard);

  /** The slots whose keys the client expects from this node now. */
  BitSet slots();

  /** Chooses the shards of a scan that begins at this node, and passes them on in a later task. */
  void beginScan(Consumer<Share> then);

  /** This node's part of a scan over all masters. It stays the same until the scan ends. */
  interface Share {
    /** Whether this node reads the shard. */
    boolean covers(int shard);

    /** Records that a client still relies on the other masters for the other shards. */
    void renew();
  }
}
