package io.flotilla.shardkv.service;

import com.google.protobuf.ByteString;
import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.rules.txn.Part;
import java.util.Map;
import java.util.TreeMap;

/** Counts the uses of keys by calls that hold no lock yet. */
final class KeyUses {
  private final TreeMap<ByteString, Integer> reads = new TreeMap<>(KeyOrder.UNSIGNED);
  private final TreeMap<ByteString, Integer> writes = new TreeMap<>(KeyOrder.UNSIGNED);

  void add(Part.Claim claim) {
    counts(claim).merge(claim.key().bytes(), 1, Integer::sum);
  }

  void remove(Part.Claim claim) {
    if (counts(claim).merge(claim.key().bytes(), -1, Integer::sum) == 0) {
      counts(claim).remove(claim.key().bytes());
    }
  }

  boolean isEmpty() {
    return reads.isEmpty() && writes.isEmpty();
  }

  boolean conflicts(Part.Claim claim) {
    return writes.containsKey(claim.key().bytes())
        || (claim.isWrite() && reads.containsKey(claim.key().bytes()));
  }

  private Map<ByteString, Integer> counts(Part.Claim claim) {
    return claim.isWrite() ? writes : reads;
  }
}
