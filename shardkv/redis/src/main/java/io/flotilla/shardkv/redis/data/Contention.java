package io.flotilla.shardkv.redis.data;

import com.google.protobuf.ByteString;
import io.flotilla.base.FeatureLevel;
import io.flotilla.base.shard.KeySlot;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The keys on which commits of this node have lately met other writers. Owned by the loop. */
final class Contention {
  /** After this time, a key needs another conflict, which costs about three commits. */
  static final long NANOS = 2_000_000_000L;

  private static final int KEYS_MAX = 1_024;

  private final Store store;

  /** The oldest comes first. */
  private final Map<ByteString, Long> untilNanos = new LinkedHashMap<>();

  Contention(Store store) {
    this.store = store;
  }

  /** Nodes of an earlier level take no guests. */
  void note(List<ByteString> keys) {
    if (store.level().getAsInt() < FeatureLevel.SIXTH) {
      return;
    }
    for (ByteString key : keys) {
      untilNanos.remove(key);
      untilNanos.put(key, store.loop().nanoTime() + NANOS);
    }
    prune();
  }

  void forget(List<ByteString> keys) {
    keys.forEach(untilNanos::remove);
  }

  /** Whether the keys are in one slot, and one of them is contended. */
  boolean covers(List<ByteString> keys) {
    if (untilNanos.isEmpty()) {
      return false;
    }
    prune();
    return keys.stream().anyMatch(untilNanos::containsKey)
        && (keys.size() == 1 || keys.stream().mapToInt(KeySlot::slot).distinct().count() == 1);
  }

  private void prune() {
    long now = store.loop().nanoTime();
    Iterator<Long> oldest = untilNanos.values().iterator();
    while (oldest.hasNext() && (oldest.next() - now <= 0 || untilNanos.size() > KEYS_MAX)) {
      oldest.remove();
    }
  }
}
