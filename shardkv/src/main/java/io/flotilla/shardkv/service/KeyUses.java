package io.flotilla.shardkv.service;

import io.flotilla.base.shard.KeyOrder;
import io.flotilla.shardkv.rules.txn.Part;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Counts the uses of keys and ranges by calls that hold no lock yet. */
final class KeyUses {
  private static final Comparator<Part.Key> ORDER =
      Comparator.comparingInt(Part.Key::shard).thenComparing(Part.Key::bytes, KeyOrder.UNSIGNED);

  private final TreeMap<Part.Key, Integer> reads = new TreeMap<>(ORDER);
  private final TreeMap<Part.Key, Integer> writes = new TreeMap<>(ORDER);
  private final List<Part.Claim> ranges = new ArrayList<>(0);

  void add(Part.Claim claim) {
    if (claim.range().isPresent()) {
      ranges.add(claim);
    } else {
      counts(claim).merge(claim.key(), 1, Integer::sum);
    }
  }

  void remove(Part.Claim claim) {
    if (claim.range().isPresent()) {
      ranges.remove(claim);
    } else if (counts(claim).merge(claim.key(), -1, Integer::sum) == 0) {
      counts(claim).remove(claim.key());
    }
  }

  boolean isEmpty() {
    return reads.isEmpty() && writes.isEmpty() && ranges.isEmpty();
  }

  boolean conflicts(Part.Claim claim) {
    return meets(writes, claim)
        || (claim.isWrite() && meets(reads, claim))
        || (!ranges.isEmpty() && ranges.stream().anyMatch(claim::conflictsWith));
  }

  private static boolean meets(NavigableMap<Part.Key, Integer> keys, Part.Claim claim) {
    int shard = claim.key().shard();
    Part.Key first =
        keys.ceilingKey(
            claim.range().map(range -> new Part.Key(shard, range.from())).orElse(claim.key()));
    return first != null && first.shard() == shard && claim.covers(first.bytes());
  }

  private Map<Part.Key, Integer> counts(Part.Claim claim) {
    return claim.isWrite() ? writes : reads;
  }
}
